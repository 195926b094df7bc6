// Lists the processes of this machine. Linux has them in /proc. The `ps` of macOS shows neither their sessions nor,
// reliably, their environments.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';

export interface ProcessInfo {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** Without /proc, the same as `group`. */
  readonly session: number;
  readonly name: string;
  /** The process has ended, and only waits for its parent to collect its exit code. */
  readonly isZombie: boolean;
  /** Its environment contains the marker. */
  readonly isMarked: boolean;
  /** Another marker follows it, so the process runs under a further `conclave`. */
  readonly isNested: boolean;
}

const hasProc = existsSync('/proc/self/stat');
const psTimeoutMs = 1_000;
/** Bounds the time for which a machine that never stops starting processes can delay the lock's renewals. */
const maxPasses = 50;

/** Leaves out the processes that are hidden from this user, and all of them if `ps` fails. */
export function listProcesses(marker: string): ProcessInfo[] {
  return hasProc ? readProc(marker) : runPs();
}

/** Returns whether a result of `listProcesses` may lack the processes of other users. `ps` shows them all. */
export function mayBeIncomplete(processes: readonly ProcessInfo[]): boolean {
  return hasProc || processes.length === 0;
}

/** Shell code that prints `PID:PARENT:GROUP:SESSION` for each process, and `PID:marked` for each with `$marker`. */
export const listProcessesScript: string = hasProc
  ? `for file in /proc/[0-9]*/stat; do
      read -r stat < "$file" && set -- \${stat##*) } && echo "\${stat%% *}:$2:$3:$4"
    done
    for file in $(grep -l "$marker" /proc/[0-9]*/environ); do
      file=\${file#/proc/} && echo "\${file%/*}:marked"
    done`
  : 'ps -A -o pid= -o ppid= -o pgid= | while read -r pid parent group; do echo "$pid:$parent:$group"; done';

function readProc(marker: string): ProcessInfo[] {
  const ownStart = readStat('self')?.startTicks ?? 0;
  const listed = new Set<string>();
  const processes: ProcessInfo[] = [];
  // A process can start a child and exit before it is read. So the list is complete only once it has stopped growing.
  for (let pass = 0; pass < maxPasses; pass++) {
    const added = readdirSync('/proc').filter((name) => /^\d+$/.test(name) && !listed.has(name));
    if (added.length === 0) break;
    for (const pid of added) {
      listed.add(pid);
      const stat = readStat(pid);
      if (stat === null) continue;
      const { startTicks, ...info } = stat;
      const environment = (startTicks >= ownStart && readProcFile(`${pid}/environ`)) || '';
      processes.push({ ...info, isMarked: environment.includes(marker), isNested: environment.includes(`${marker} `) });
    }
  }
  return processes;
}

function readStat(pid: string): (Omit<ProcessInfo, 'isMarked' | 'isNested'> & { readonly startTicks: number }) | null {
  // The name can contain anything. The indexes below are the numbers of proc_pid_stat(5), minus 3.
  const [, id, name = '', rest] = /^(\d+) \((.*)\) (.*)/s.exec(readProcFile(`${pid}/stat`) ?? '') ?? [];
  if (rest === undefined) return null;
  const fields = rest.split(' ');
  return {
    pid: Number(id),
    parent: Number(fields[1]),
    group: Number(fields[2]),
    session: Number(fields[3]),
    name,
    // The state is that of the first thread, which can end before the others.
    isZombie: /[ZX]/.test(fields[0] ?? '') && Number(fields[17]) <= 1,
    startTicks: Number(fields[19]),
  };
}

/** Returns `null` if the process has exited, or if this user may not read the file. */
function readProcFile(path: string): string | null {
  try {
    return readFileSync(`/proc/${path}`, 'utf8');
  } catch {
    return null;
  }
}

function runPs(): ProcessInfo[] {
  const flags = ['-A', ...['pid=', 'ppid=', 'pgid=', 'stat=', 'comm='].flatMap((column) => ['-o', column])];
  const { status, stdout } = spawnSync('ps', flags, { encoding: 'utf8', timeout: psTimeoutMs });
  if (status !== 0) return [];
  const rows = stdout.matchAll(/^ *(\d+) +(\d+) +(\d+) +(\S+) +(.*)/gm);
  return Array.from(rows, ([, pid, parent, group, state = '', program = '']) => ({
    pid: Number(pid),
    parent: Number(parent),
    group: Number(group),
    session: Number(group),
    name: basename(program),
    isZombie: /[ZE]/.test(state),
    isMarked: false,
    isNested: false,
  }));
}
