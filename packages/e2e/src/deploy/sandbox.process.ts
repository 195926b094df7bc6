// Starts a sandbox with a daemon in a cgroup of its own, prints the sandbox's home and waits to be killed.
import { Sandbox } from './sandbox.ts';

const sandbox = await Sandbox.start();
await sandbox.run(`
  [ -d /sys/fs/cgroup/memory ] && cd /sys/fs/cgroup/memory || cd /sys/fs/cgroup
  mkdir of-${process.pid}
  env --ignore-environment setsid sleep infinity &>/dev/null &
  echo $! >of-${process.pid}/cgroup.procs`);
console.log(sandbox.home);
