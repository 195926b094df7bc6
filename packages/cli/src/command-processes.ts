// Finds and signals all processes of a command that runs under a lock.
import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { listProcesses, listProcessesScript, mayBeIncomplete, type ProcessInfo } from './process-table.ts';

/** The result of kill(2): success, ESRCH or EPERM. */
export type SignalResult = 'sent' | 'gone' | 'denied';

/**
 * A process belongs to the command if its parent does, or the leader of its group or session. A daemon leaves all three
 * behind, so the command also passes a random marker on in its environment.
 */
export class CommandProcesses {
  /** The variables that the command must get. A nested command keeps the markers of the outer ones. */
  readonly environment: Readonly<Record<string, string>>;
  readonly #marker = randomUUID();
  readonly #watchdog: Watchdog;
  /**
   * The arguments for kill(2) that reached all processes at the last search: process IDs, and negated IDs of groups.
   * The next search starts from them, because a signal may end the parent through which a process was found.
   */
  #targets: readonly number[] = [];

  /** @param onUnguarded Called if the processes would no longer be killed when this one dies. */
  constructor(onUnguarded: () => void) {
    this.environment = { CONCLAVE_WORK: `${process.env['CONCLAVE_WORK'] ?? ''} ${this.#marker}`.trim() };
    this.#watchdog = new Watchdog(this.#marker, onUnguarded);
  }

  started(pid: number, hasOwnGroup: boolean): void {
    this.#setTargets([hasOwnGroup ? -pid : pid]);
  }

  /** Returns the running processes, or `null` if all have ended. The list leaves out those that are hidden. */
  findRunning(): readonly ProcessInfo[] | null {
    // A search misses a daemon that is just loading its program, because that shows no environment.
    const before = this.#targets;
    const running = this.#search(before);
    const confirmed = this.#targets.length > 0 ? running : this.#search(before);
    return this.#targets.length > 0 ? confirmed : null;
  }

  /** Must be called regularly, because an unrelated process can get the ID of one that has ended. */
  forgetEnded(): void {
    this.#setTargets(this.#targets.filter((target) => kill(target, 0) !== 'gone'));
  }

  /** `sent` means that at least one process got the signal. Another user's processes in its group may survive. */
  signal(name: NodeJS.Signals): SignalResult {
    // These stop the processes first, so that they start no others during the search and stay the parents of theirs.
    // The other signals wait for the search, so that they spare the cleanup that the command starts in response.
    if (name === 'SIGKILL' || name === 'SIGSTOP') for (const target of this.#targets) kill(target, 'SIGSTOP');
    const running = this.#search(this.#targets);
    // A nested `conclave` passes these on itself, and many programs skip their cleanup after a second one.
    const isForwarded = !['SIGKILL', 'SIGSTOP', 'SIGCONT'].includes(name);
    const nested = running.filter(({ isNested }) => isForwarded && isNested);
    const skipped = new Set(nested.flatMap(({ group, pid }) => [pid, -group]));
    const targets = this.#targets.filter((target) => !skipped.has(target));
    const { denied = [], sent = [] } = Object.groupBy(targets, (target) => kill(target, name));
    // On macOS, a group that has only zombies left also fails with EPERM.
    if (denied.length > 0) this.#search(this.#targets);
    if (denied.some((target) => this.#targets.includes(target))) return 'denied';
    return sent.length > 0 ? 'sent' : 'gone';
  }

  /** Lets the remaining processes outlive this one. */
  close(): void {
    this.#watchdog.dismiss();
  }

  #search(known: readonly number[]): ProcessInfo[] {
    const all = listProcesses(this.#marker);
    const own = selectDescendants(all, known);
    const running = [...own].filter(({ isZombie }) => !isZombie);
    // A signal for a group also reaches a process that is just starting. Under --foreground, others share the group.
    const sharedGroups = new Set(all.filter((info) => !own.has(info)).map(({ group }) => group));
    const listed = new Set(all.flatMap(({ group, pid }) => [pid, -group]));
    // On macOS, EPERM alone proves nothing, because a group that is just ending fails with it too.
    const signsOfLife: readonly SignalResult[] = mayBeIncomplete(all) ? ['sent', 'denied'] : ['sent'];
    this.#setTargets([
      ...running.map(({ group, pid }) => (sharedGroups.has(group) ? pid : -group)),
      ...known.filter((target) => !listed.has(target) && signsOfLife.includes(kill(target, 0))),
    ]);
    return running;
  }

  #setTargets(targets: readonly number[]): void {
    const unique = [...new Set(targets)];
    if (unique.join() !== this.#targets.join()) this.#watchdog.watch(unique);
    this.#targets = unique;
  }
}

function selectDescendants(all: readonly ProcessInfo[], targets: readonly number[]): Set<ProcessInfo> {
  const ids = new Set(targets.map(Math.abs));
  const selected = new Set<ProcessInfo>();
  // IDs wrap around, so a child can be listed before its parent.
  for (let sizeBefore = -1; sizeBefore < selected.size;) {
    sizeBefore = selected.size;
    for (const info of all) {
      if (!info.isMarked && ![info.pid, info.parent, info.group, info.session].some((id) => ids.has(id))) continue;
      selected.add(info);
      ids.add(info.pid);
    }
  }
  return selected;
}

function kill(target: number, signal: NodeJS.Signals | 0): SignalResult {
  try {
    process.kill(target, signal);
    return 'sent';
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ESRCH') return 'gone';
    if (code === 'EPERM') return 'denied';
    throw error;
  }
}

/**
 * Reads lines of targets. An end of input without the line `over` means that the command line has died. The script then
 * repeats `selectDescendants`, and stops each process that it finds. It ignores the signals that an outer `conclave`
 * sends to all its descendants.
 */
const watchdogScript = `trap '' HUP INT QUIT TERM
marker=$1 targets= found= before=none
while read -r line; do targets=$line; done
[ "$targets" != over ] || exit
list_processes() { ${listProcessesScript}; }
ids=marked
for target in $targets; do kill -s STOP -- "$target"; ids="$ids \${target#-}"; done
while [ "$found" != "$before" ]; do
  before=$found
  for row in $(list_processes); do
    pid=\${row%%:*}
    case "$found " in *" $pid "*) continue; esac
    for id in $ids $found; do
      case ":$row:" in *":$id:"*) kill -s STOP "$pid"; found="$found $pid"; break; esac
    done
  done
done
for target in $targets $found; do kill -s KILL -- "$target"; done`;

/**
 * A helper process that kills the command if this process dies. It reads from a pipe, which the kernel closes even
 * after SIGKILL. It does not know the lock's deadline, so it allows no grace period.
 */
class Watchdog {
  readonly #process: ChildProcess;
  #isDismissed = false;

  /** @param onFailure Called if the watchdog fails to start or exits early. */
  constructor(marker: string, onFailure: () => void) {
    const child = spawn('/bin/sh', ['-c', watchdogScript, 'conclave-watchdog', marker], {
      stdio: ['pipe', 'ignore', 'ignore'],
      // Signals sent to the CLI's process group must not reach the watchdog.
      detached: true,
    });
    const handleExit = (): void => {
      if (!this.#isDismissed) onFailure();
      this.#isDismissed = true;
    };
    child.once('error', handleExit);
    child.once('exit', handleExit);
    // Ignore EPIPE. The exit handler reports a dead watchdog.
    child.stdin?.on('error', () => {});
    child.unref();
    this.#process = child;
  }

  watch(targets: readonly number[]): void {
    this.#process.stdin?.write(`${targets.join(' ')}\n`);
  }

  dismiss(): void {
    this.#isDismissed = true;
    this.#process.stdin?.end('over\n');
  }
}
