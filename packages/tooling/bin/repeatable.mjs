// Decides which failures get a second chance. A consensus bug shows once in many runs, so a repeat would hide it.
import { readFileSync } from 'node:fs';

/** The words of the history checkers, the simulator, the fault runner, the fuzzer and fast-check. */
const brokenPromise = /violation|counterexample|property failed/i;
const timeout = /timed out|TimeoutError|DEADLINE_EXCEEDED|within \d+ ms|still running after \d+ ms/;
/** The facilities of `requires()` that belong to the operating system. All others are third-party programs. */
const systemFacilities = new Set(['linux', 'namespaces', 'ps', 'root', 'setpriv', 'strace']);

/**
 * Returns whether a slow machine or a third-party program can explain a failure.
 *
 * @param {import('./test-processes.mjs').Outcome} failure
 */
export function isRepeatable({ detail, files, memberExits = [] }) {
  if (memberExits.length > 0 || brokenPromise.test(detail)) return false;
  return headlinesOf(detail).some((line) => timeout.test(line)) || files.every(needsThirdPartyProgram);
}

/** Returns the lines that name an error or its causes. The others may quote the log of a member. */
function headlinesOf(detail) {
  return detail.split('\n').filter((line, i) => i === 0 || /^\s*(\[cause\]|code): /.test(line));
}

function needsThirdPartyProgram(file) {
  const calls = readFileSync(file, 'utf8').match(/\brequires\([^)]*\)/g) ?? [];
  return calls.flatMap((call) => call.match(/(?<=')[\w-]+(?=')/g) ?? []).some((name) => !systemFacilities.has(name));
}
