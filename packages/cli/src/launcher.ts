// npx and `npm run` start this process through `sh -c`. The shell forwards no signals, and nothing can forward SIGKILL,
// so killing the launcher would leave this process running. Any other parent may exit freely: daemons start that way.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

const checkIntervalMs = 250;

/** Matches command lines such as `npm exec conclave` and `node /usr/bin/pnpm run deploy`. */
const launcherPattern = /^(\S*node )?(\S*\/)?(np[mx]|pnp[mx]|yarn)\b/;
const shellPattern = /^\S*sh -c /;
/** `&&` and `2>&1` do not count. */
const detachPattern = /(?<![&<>])&(?![&>])|\b(nohup|setsid)\b/;

const exited = new AbortController();

/** Aborts when the package manager that started this process has exited. Requires `watchLauncher()`. */
export const launcherExited: AbortSignal = exited.signal;

/** Starts watching the launcher, if there is one. Call it early, because a launcher that has exited cannot be found. */
export function watchLauncher(): void {
  if (process.env['npm_execpath'] === undefined && process.env['npm_command'] === undefined) return;
  if (detaches(process.env['npm_lifecycle_script'] ?? '')) return;
  // All descendants of a launcher inherit those variables, so only the process tree shows who started this process.
  const parentPid = process.ppid;
  const parent = inspectProcess(parentPid);
  const shell = parent !== null && shellPattern.test(parent.commandLine) ? parent : null;
  const launcher = shell === null ? parent : inspectProcess(shell.parentPid);
  if (launcher === null || !launcherPattern.test(launcher.commandLine)) return;

  // Look for a change of parent. A dead launcher's pid would still exist as a zombie, or could be reused.
  const timer = setInterval(() => {
    const isShellOrphaned = shell !== null && (inspectProcess(parentPid) ?? shell).parentPid !== shell.parentPid;
    if (process.ppid === parentPid && !isShellOrphaned) return;
    clearInterval(timer);
    exited.abort();
  }, checkIntervalMs);
  timer.unref();
}

/** Returns whether a package script detaches this process on purpose. */
export function detaches(script: string): boolean {
  // Quoted text is an argument, such as a URL, unless it is a nested script that runs the CLI.
  const unquoted = script.replaceAll(/'[^']*'|"[^"]*"/g, (quoted) => (/\bconclave /.test(quoted) ? quoted : ''));
  return detachPattern.test(unquoted);
}

/** Returns `null` if the process does not exist or cannot be inspected. */
function inspectProcess(pid: number): { readonly parentPid: number; readonly commandLine: string } | null {
  try {
    if (process.platform === 'linux') {
      const parentPid = Number(/^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
      return { parentPid, commandLine: readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ') };
    }
    const line = execFileSync('ps', ['-o', 'ppid=', '-o', 'args=', '-p', `${pid}`], {
      encoding: 'utf8',
      stdio: 'pipe',
    });
    const [parentPid, ...words] = line.trim().split(/\s+/);
    return { parentPid: Number(parentPid), commandLine: words.join(' ') };
  } catch {
    return null;
  }
}
