// Tells the runner how much CPU time a test process has used, together with the members and commands that it started.
import { readFileSync } from 'node:fs';

const prefix = 'CPU time in ms: ';
/** Linux counts CPU time in hundredths of a second (`USER_HZ`). */
const msPerTick = 10;

/** Only Linux gives Node.js the time of a process's children, so other systems report nothing. */
export function reportCpuTimeOnExit() {
  if (process.platform !== 'linux') return;
  process.once('exit', () => {
    // The fields utime, stime, cutime and cstime of proc_pid_stat(5).
    const ticks = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1).split(' ').slice(11, 15);
    console.error(`${prefix}${msPerTick * ticks.reduce((sum, field) => sum + Number(field), 0)}`);
  });
}

/** Returns the milliseconds that a line of a test process reports, or `null` if it is another line. */
export function parseCpuTime(line) {
  return line.startsWith(prefix) ? Number(line.slice(prefix.length)) : null;
}
