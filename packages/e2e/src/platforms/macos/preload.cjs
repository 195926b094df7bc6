// Makes Node.js on Linux look like Node.js on macOS. /proc is hidden here instead of being unmounted, because Node.js
// itself and `ps` need it.
const fs = require('node:fs');
const { syncBuiltinESMExports } = require('node:module');

// Node.js and installed packages get the truth, because they choose native libraries by it.
Object.defineProperty(process, 'platform', {
  get: () => (/node_modules\/\.pnpm|\bnode:/.test(new Error().stack.split('\n')[2]) ? 'linux' : 'darwin'),
});

function translate(path) {
  if (typeof path !== 'string') return path;
  // On macOS, this is a directory and not a link into /proc.
  if (path === '/dev/fd') return '/dev/fd/';
  return /^\/(proc|sys|dev\/(full|shm))(\/|$)/.test(path) ? `/missing-on-macos${path}` : path;
}

const takesPath = /^(access|exists|l?stat|statfs|open|opendir|read(dir|link)|realpath|mkdtemp|\w+File)(Sync)?$/;
for (const api of [fs, fs.promises]) {
  for (const name of Object.keys(api).filter((key) => takesPath.test(key))) {
    api[name] = new Proxy(api[name], { apply: (call, _, [path, ...rest]) => call(translate(path), ...rest) });
  }
}
const { readlink } = fs.promises;
fs.promises.readlink = async (path, ...rest) => (path === '/dev/stdout' ? 'fd/1' : readlink(path, ...rest));

// macOS fails with EPERM while a group has only zombies. Here, that moment lasts forever once a group has ended.
const kill = process.kill.bind(process);
process.kill = (id, signal) => {
  try {
    return kill(id, signal);
  } catch (error) {
    throw id < 0 && error.code === 'ESRCH' ? Object.assign(new Error('kill EPERM'), { code: 'EPERM' }) : error;
  }
};

syncBuiltinESMExports();
