// Tells the clients of a process that it is ending. It handles no signal, and does not keep the process alive.

import { isMainThread } from 'node:worker_threads';
import type { Environment, ExitListener } from './environment.ts';

/** The part of a diagnostic report that lists the handles of each thread. */
interface Report {
  readonly libuv: readonly { readonly type: string; readonly is_active?: boolean }[];
  readonly workers: readonly Report[];
}

const listeners = new Set<ExitListener>();
/** The exit listeners that `notify` has just moved behind. */
const passed = new Set<unknown>();

/** A worker thread can end while its process works on. Bun and Deno cannot list the children of a process. */
export const onExit: Environment['onExit'] =
  !isMainThread || 'bun' in process.versions || 'deno' in process.versions ? undefined : listen;

function listen(listener: ExitListener): () => void {
  if (listeners.size === 0) process.on('exit', notify).on('newListener', stayLast);
  listeners.add(listener);
  return () => {
    if (listeners.delete(listener) && listeners.size === 0) process.off('exit', notify).off('newListener', stayLast);
  };
}

/**
 * The application's own exit listeners may still use its locks, or start a child. Another copy of the SDK wants to be
 * last too. If it moves right back, it may stay there, or the two would block the event loop forever.
 */
function stayLast(event: string | symbol, listener: unknown): void {
  if (event !== 'exit' || listener === notify || passed.has(listener)) return;
  passed.add(listener);
  queueMicrotask(() => {
    if (listeners.size > 0) process.off('exit', notify).on('exit', notify);
    process.nextTick(() => passed.delete(listener));
  });
}

function notify(code: number): void {
  const farewells = withSameExit(() => [...listeners].flatMap((listener) => listener(code) ?? []));
  if (farewells.length === 0 || hasChild(readReport())) return;
  for (const send of farewells) send();
}

/**
 * Many applications exit when a signal aborts. That would cut this exit short, and could turn a crash into a success.
 * `process.exit()` ends in `reallyExit`, however it was imported.
 */
function withSameExit<T>(abortSignals: () => T): T {
  const { exitCode, reallyExit } = process as NodeJS.Process & { readonly reallyExit: unknown };
  const refuse = (): never => {
    throw new Error('the process is already exiting');
  };
  Object.assign(process, { reallyExit: refuse });
  try {
    return abortSignals();
  } finally {
    Object.assign(process, { exitCode, reallyExit });
  }
}

/** Only a report includes the children that were detached with `unref()`, and those of worker threads. */
function readReport(): Report {
  // Otherwise it would look up the host name of every socket.
  return Object.assign(process.report, { excludeNetwork: true }).getReport() as Report;
}

function hasChild({ libuv, workers }: Report): boolean {
  return libuv.some(({ is_active: isActive, type }) => type === 'process' && isActive) || workers.some(hasChild);
}
