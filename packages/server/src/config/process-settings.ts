// Settings that a running process cannot give itself, so the program that starts a member must apply them. A test
// compares the systemd unit, the image, the chart and the docs with this file.

/** Variables that Node.js and glibc read before any of our code runs. */
export const memberEnvironment: Readonly<Record<string, string>> = {
  // Below 4 GiB of memory, V8 picks a smaller young generation. Requests in flight are then promoted to the old one,
  // where they cost more to collect.
  NODE_OPTIONS: '--max-semi-space-size=32',
  // Without these two, glibc keeps the buffers of a past burst, and they count against the memory limit.
  MALLOC_ARENA_MAX: '2',
  MALLOC_MMAP_THRESHOLD_: '262144',
};

/** Time from SIGTERM to SIGKILL, in which a member transfers leadership and drains its clients. */
export const stopTimeoutSeconds = 30;
