// How every command reacts to signals, and how it exits. docs/reference/signals.md is the specification.
import { closeSync } from 'node:fs';
import { constants } from 'node:os';
import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { onTemporaryPath, removeTemporaryPaths } from '@conclave/files/output';
import { standardError } from '@conclave/server/standard-error';
import { launcherExited, watchLauncher } from './launcher.ts';
import { isWindows } from './platform.ts';

type SignalHandler = (name: NodeJS.Signals) => void;

const terminationSignals = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;
/** npm and `timeout` pass on a signal that the whole process group has received. The copy is not a second request. */
const duplicateWindowMs = 250;
/** How long a process that has to end waits for the readers of its output. */
const flushTimeoutMs = 1_000;

const interruptHandlers = new Set<SignalHandler>();
let forward: SignalHandler | null = null;
let reload: (() => void) | null = null;
let interruptedAtMs: number | null = null;
let isListening = false;

/**
 * Makes an interruption end the process without leaving files behind. Signals keep their default action until there is
 * something to clean up, because only that action can end a process that is blocked in a synchronous read.
 */
export function handleSignals(): void {
  onTemporaryPath(listen);
  // The first process of a container has no default actions.
  if (process.pid === 1) listen();
  launcherExited.addEventListener('abort', () => {
    if (interruptedAtMs === null) interrupt('SIGTERM');
  });
  watchLauncher();
  closeLostTerminalsOnExit();
}

/** Node.js restores the terminal's settings at exit, and aborts with a core dump if the terminal has hung up. */
function closeLostTerminalsOnExit(): void {
  const terminals = [0, 1, 2].filter((descriptor) => isatty(descriptor));
  process.on('exit', () => {
    for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor);
  });
}

/**
 * Lets the command stop by itself: the next termination signal calls `handler` instead of ending the process. Returns a
 * function that unsubscribes.
 */
export function onTerminationSignal(handler: SignalHandler): () => void {
  listen();
  interruptHandlers.add(handler);
  return () => interruptHandlers.delete(handler);
}

/** Like `onTerminationSignal`, but returns a signal that aborts. */
export function interruption(): AbortSignal {
  const interrupted = new AbortController();
  onTerminationSignal(() => interrupted.abort());
  return interrupted.signal;
}

/** Passes every termination signal to `handler`. None ends the process until the returned function is called. */
export function forwardSignals(handler: SignalHandler): () => void {
  listen();
  forward = handler;
  return () => (forward = null);
}

/** Makes SIGHUP call `handler` instead of counting as a termination signal. */
export function onReloadSignal(handler: () => void): void {
  listen();
  reload = handler;
}

function listen(): void {
  if (isListening) return;
  isListening = true;
  for (const name of terminationSignals) process.on(name, handleSignal);
}

function handleSignal(name: NodeJS.Signals): void {
  if (name === 'SIGHUP' && reload !== null) return reload();
  forward?.(name);
  if (interruptedAtMs === null || performance.now() - interruptedAtMs > duplicateWindowMs) interrupt(name);
}

function interrupt(name: NodeJS.Signals): void {
  interruptedAtMs = performance.now();
  const handlers = [...interruptHandlers];
  interruptHandlers.clear();
  if (handlers.length === 0 && forward === null) dieOf(name);
  for (const handler of handlers) handler(name);
}

/** Unlike `process.exit`, this does not wait for threads, which may be blocked on a pipe or a terminal. */
function dieOf(name: NodeJS.Signals): never {
  removeTemporaryPaths();
  process.removeAllListeners(name);
  // Windows reports a closed console as SIGHUP, but cannot send that signal.
  process.kill(process.pid, isWindows ? 'SIGKILL' : name);
  // The first process of a container survives that.
  process.exit(128 + constants.signals[name]);
}

/** Exits once the output is written. An interrupted command does not wait long. */
export async function flushAndExit(code: number): Promise<never> {
  if (interruptedAtMs !== null) return exitPromptly(code);
  interruptHandlers.clear();
  await flushOutput();
  // A timer of the command, such as a retry of `config render`, would keep the process alive.
  process.exit(code);
}

/** Exits within `flushTimeoutMs`. If the output is still blocked by then, the process dies of a signal instead. */
export async function exitPromptly(code: number): Promise<never> {
  interruptHandlers.clear();
  const isFlushed = await Promise.race([flushOutput().then(() => true), delay(flushTimeoutMs, false)]);
  // systemd counts SIGTERM as a success and SIGKILL as a failure.
  if (!isFlushed) dieOf(code === 0 ? 'SIGTERM' : 'SIGKILL');
  process.exit(code);
}

async function flushOutput(): Promise<void> {
  await standardError.flush();
  for (const stream of [process.stdout, process.stderr]) {
    if (stream.writableLength > 0) await new Promise((resolve) => stream.write('', resolve));
  }
  // A stream reports a failed write asynchronously.
  await nextTurn();
}
