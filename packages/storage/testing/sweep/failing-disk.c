// Fails the file system calls of the process that preloads this library. failing-disk.ts controls it.
//
// It uses a seccomp filter instead of replacing functions, because the C library and libuv make many calls directly.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { Opens = 1, Reads = 2, Changes = 4 };

// The control file, which both sides share.
static volatile struct {
  int32_t kinds;    // Only calls of these kinds count. 0 turns the fault off.
  int32_t error;
  int32_t skipped;  // The number of calls that still succeed.
  int32_t failures; // The number of calls that then fail.
  char prefix[496]; // Only paths that start with this count.
  char first[512];  // Describes the first call that failed.
} *control;

// `path` and `descriptor` are positions among the arguments, or -1.
#define BY_PATH(name, path, kinds) { SYS_##name, #name, path, -1, kinds }
#define BY_DESCRIPTOR(name, descriptor, kinds) { SYS_##name, #name, -1, descriptor, kinds }
#define BY_EITHER(name, kinds) { SYS_##name, #name, 1, 0, kinds }

static const struct call { int number; const char *name; int path, descriptor, kinds; } calls[] = {
  BY_EITHER(openat, Opens), BY_EITHER(statx, Reads), BY_EITHER(newfstatat, Reads), BY_EITHER(faccessat, Reads),
  BY_EITHER(readlinkat, Reads), BY_EITHER(mkdirat, Changes), BY_EITHER(renameat, Changes),
  BY_EITHER(unlinkat, Changes), BY_EITHER(fchmodat, Changes), BY_PATH(statfs, 0, Reads),
  BY_DESCRIPTOR(read, 0, Reads), BY_DESCRIPTOR(pread64, 0, Reads), BY_DESCRIPTOR(getdents64, 0, Reads),
  BY_DESCRIPTOR(fstat, 0, Reads), BY_DESCRIPTOR(mmap, 4, Reads), BY_DESCRIPTOR(write, 0, Changes),
  BY_DESCRIPTOR(writev, 0, Changes), BY_DESCRIPTOR(pwrite64, 0, Changes), BY_DESCRIPTOR(fsync, 0, Changes),
  BY_DESCRIPTOR(fdatasync, 0, Changes), BY_DESCRIPTOR(ftruncate, 0, Changes),
#ifdef SYS_stat // Newer architectures lack these.
  BY_PATH(stat, 0, Reads), BY_PATH(lstat, 0, Reads), BY_PATH(access, 0, Reads), BY_PATH(readlink, 0, Reads),
  BY_PATH(mkdir, 0, Changes), BY_PATH(rename, 0, Changes), BY_PATH(unlink, 0, Changes), BY_PATH(rmdir, 0, Changes),
  BY_PATH(chmod, 0, Changes),
#endif
};
enum { callCount = sizeof calls / sizeof *calls };

static int listener;
static sem_t isListening;

static void findPath(const struct call *call, const __u64 *arguments, char *path, size_t size) {
  const char *given = call->path < 0 ? NULL : (const char *)arguments[call->path];
  if (given != NULL && given[0] == '/') {
    snprintf(path, size, "%s", given);
  } else if (call->descriptor >= 0) {
    char link[32];
    snprintf(link, sizeof link, "/proc/self/fd/%d", (int)arguments[call->descriptor]);
    if (readlink(link, path, size - 1) < 0) path[0] = 0;
  }
}

static int mustFail(const struct seccomp_notif *request) {
  // Child processes inherit the filter, but their arguments point into other memory.
  if (control->kinds == 0 || syscall(SYS_tgkill, getpid(), request->pid, 0) != 0) return 0;
  const struct call *call = calls;
  while (call->number != request->data.nr) call++;
  int kinds = call->kinds;
  if (kinds == Opens && (request->data.args[2] & (O_CREAT | O_WRONLY | O_RDWR))) kinds |= Changes;
  char path[480] = "";
  findPath(call, request->data.args, path, sizeof path);
  const char *prefix = (const char *)control->prefix;
  if (!(kinds & control->kinds) || strncmp(path, prefix, strlen(prefix)) != 0) return 0;
  if (control->skipped > 0) return control->skipped--, 0;
  if (control->failures == 0) return 0;
  if (control->first[0] == 0) snprintf((char *)control->first, sizeof control->first, "%s %s", call->name, path);
  return control->failures--, 1;
}

static void *supervise(void *unused) {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, NULL);
  while (sem_wait(&isListening) != 0) continue;
  for (;;) {
    struct seccomp_notif request = { 0 };
    if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &request) != 0) continue;
    struct seccomp_notif_resp response = { .id = request.id };
    if (mustFail(&request)) response.error = -control->error;
    else response.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
    ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
  }
  return unused;
}

static void check(int isOk, const char *step) {
  if (isOk) return;
  perror(step);
  exit(1);
}

__attribute__((constructor)) static void install(void) {
  unsetenv("LD_PRELOAD");
  control = mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, open(getenv("FAILING_DISK"), O_RDWR), 0);
  check(control != MAP_FAILED, "mapping the control file");
  // The filter applies only to this thread and to later ones, and so not to the supervisor.
  pthread_t supervisor;
  sem_init(&isListening, 0, 0);
  check(pthread_create(&supervisor, NULL, supervise, NULL) == 0, "starting the supervisor");

  struct sock_filter steps[callCount + 3];
  steps[0] = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr));
  for (int i = 0; i < callCount; i++)
    steps[1 + i] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, calls[i].number, callCount - i, 0);
  steps[callCount + 1] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
  steps[callCount + 2] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF);
  struct sock_fprog filter = { callCount + 3, steps };
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  // Without the second flag, a signal would make a waiting call fail with EINTR. It needs Linux 5.19.
  int flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV;
  listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &filter);
  check(listener >= 0, "installing the seccomp filter");
  // From Linux 6.6 on, this hands the CPU straight to the supervisor and back (SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP).
  ioctl(listener, SECCOMP_IOW(4, __u64), 1);
  sem_post(&isListening);
}
