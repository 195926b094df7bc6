// Preloaded into a member. It stops the process after each change that a repair makes to the data directory.
import { existsSync, writeSync } from 'node:fs';
import promises from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { basename } from 'node:path';

const { rename, rm } = promises;

function stop(step) {
  writeSync(2, `stopped after ${step}\n`);
  process.kill(process.pid, 'SIGSTOP');
}

promises.rename = async (from, to) => {
  // A running member replaces this file to record the cluster's level, which is no step of a repair.
  if (basename(to) === 'member.json' && existsSync(to)) return rename(from, to);
  await rename(from, to);
  stop(`${to.includes('/damaged/') ? 'keeping' : 'saving'} ${basename(to)}`);
};
promises.rm = async (path, options) => {
  await rm(path, options);
  if (path.endsWith('.repairing')) stop('removing the marker');
};
syncBuiltinESMExports();
