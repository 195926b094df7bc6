// The flow shared by `lock` and `elect`: acquire, hold until the child exits or a signal arrives, release.
import type { Client, Held, LockOptions, Session } from '@conclave/client';
import { ConclaveError, clientOptions, parseTimeout, toJsonNameFields, withClient } from './client.ts';
import type { Arguments, Option } from './command.ts';
import { exitCode, UsageError } from './exit.ts';
import { namespaceEnvironment, namespaceOption } from './namespace.ts';
import { escapeControls, formatError, printError, printJson } from './output.ts';
import { onTerminationSignal } from './signals.ts';
import { supervise } from './supervisor.ts';

export const holdOptions: Readonly<Record<string, Option>> = {
  ...namespaceOption,
  ...clientOptions,
  'timeout-ms': {
    type: 'string',
    value: 'MS',
    help: 'timeout for connecting, opening a session and non-blocking attempts',
    default: '10000',
  },
  'ttl-ms': { type: 'string', value: 'MS', help: 'session time to live', default: '15000' },
  'wait-ms': {
    type: 'string',
    value: 'MS',
    help: 'exit with 1 after waiting this long in the queue',
  },
  'kill-after-ms': {
    type: 'string',
    value: 'MS',
    help: 'delay between SIGTERM and SIGKILL, at most half the TTL',
    default: '2000',
  },
  foreground: {
    type: 'boolean',
    help: 'let COMMAND use the terminal; its child processes are then not killed',
  },
};

/** The flags of `holdOptions` that concern the wait and the session, and those that concern COMMAND. */
export const holdFlags: readonly string[] = ['ttl-ms', 'wait-ms'];
export const childFlags: readonly string[] = ['kill-after-ms', 'foreground'];

export const priorityOption: Readonly<Record<string, Option>> = {
  priority: {
    type: 'string',
    value: 'P',
    help: '0 to 255; higher priorities go first and can starve lower ones',
    default: '0',
  },
};

const defaultTtlMs = 15_000;
const minTtlMs = 1_000;
const maxTtlMs = 300_000;
const maxPriority = 255;
const waitNoticeMs = 1_000;
const releaseTimeoutMs = 5_000;

type AcquireOptions = LockOptions & {
  readonly session: Session;
  /** Fails instead of queuing. `timeoutMs` then bounds the request instead of the wait. */
  readonly isTry: boolean;
};

/** Describes how to acquire and release a lock or leadership. */
export interface HoldTarget<H extends Held> {
  readonly command: string;
  /** Additional environment variables for the child. */
  readonly environment: Readonly<Record<string, string>>;
  /** The name as typed on the command line. */
  readonly name: string;
  /** Whether a non-blocking attempt is supported. */
  readonly canTry: boolean;
  readonly extraJson?: Readonly<Record<string, unknown>>;
  /** Returns `null` if a non-blocking attempt fails. */
  readonly acquire: (client: Client, options: AcquireOptions) => Promise<H | null>;
  readonly release: (held: H, options: { readonly timeoutMs: number }) => Promise<void>;
}

interface HoldSettings {
  readonly ttlMs: number;
  readonly killAfterMs: number;
  readonly foreground: boolean;
  /** Timeout for reaching the cluster. */
  readonly timeoutMs: number;
  /** Maximum time in the queue, or `undefined` for no limit. */
  readonly waitMs: number | undefined;
}

/** @param minWaitMs 0 if the command supports a non-blocking attempt. */
export function parseHoldSettings(parsed: Arguments, minWaitMs: 0 | 1): HoldSettings {
  const ttlMs = parsed.number('ttl-ms', minTtlMs, maxTtlMs, defaultTtlMs);
  return {
    ttlMs,
    killAfterMs: parseKillAfter(parsed, ttlMs),
    foreground: parsed.flag('foreground'),
    timeoutMs: parseTimeout(parsed),
    waitMs: parsed.number('wait-ms', minWaitMs, Number.MAX_SAFE_INTEGER),
  };
}

/**
 * A healthy session drops to two thirds of its TTL between renewals. Capping the grace period at half the TTL keeps
 * that from triggering SIGTERM.
 */
function parseKillAfter(parsed: Arguments, ttlMs: number): number {
  const maxMs = Math.floor(ttlMs / 2);
  const killAfterMs = parsed.number('kill-after-ms', 0, maxTtlMs, Math.min(2_000, maxMs));
  if (killAfterMs <= maxMs) return killAfterMs;
  throw new UsageError(`--kill-after-ms must be at most ${maxMs} (half the TTL), got ${killAfterMs}`);
}

export async function acquireAndHold<H extends Held>(parsed: Arguments, target: HoldTarget<H>): Promise<number> {
  const deadlineMs = performance.now() + parseTimeout(parsed);
  const priority = parsed.number('priority', 0, maxPriority, 0);
  const settings = { ...parseHoldSettings(parsed, target.canTry ? 0 : 1), priority };
  return withClient(parsed, (client) => hold(parsed, target, client, settings, deadlineMs), 'session');
}

async function hold<H extends Held>(
  parsed: Arguments,
  target: HoldTarget<H>,
  client: Client,
  { foreground, killAfterMs, priority, ttlMs, waitMs }: HoldSettings & { readonly priority: number },
  deadlineMs: number,
): Promise<number> {
  const { command, name } = target;
  const metadata = { pid: `${process.pid}`, program: `conclave ${command}` };
  const interrupted = new AbortController();
  const stopListening = onTerminationSignal(() => interrupted.abort());
  const { signal } = interrupted;
  const remainingMs = (): number => Math.max(1, Math.ceil(deadlineMs - performance.now()));
  // Closing the client closes the session with a short timeout, so an unreachable cluster cannot block the exit.
  const session = await client.session({ ttlMs, metadata, signal, timeoutMs: remainingMs() });
  const isTry = parsed.flag('try') || waitMs === 0;
  const timeoutMs = isTry ? remainingMs() : waitMs;
  const options = { session, signal, isTry, priority, ...(timeoutMs !== undefined && { timeoutMs }) };
  const notice = setTimeout(() => {
    if (!isTry && !parsed.flag('json')) printError(`waiting for ${name}`);
  }, waitNoticeMs);
  const held = await acquire(target, client, options).finally(() => clearTimeout(notice));
  if (held === null) {
    if (!interrupted.signal.aborted) printError(`conclave ${command}: ${name} was not acquired`);
    return exitCode.negative;
  }
  announce(parsed, held, target);
  try {
    if (parsed.childCommand.length === 0) return await waitForEnd(target, held, interrupted.signal);
    if (interrupted.signal.aborted) return exitCode.negative;
    stopListening();
    const { code } = await supervise({
      command: parsed.childCommand,
      environment: { ...target.environment, ...namespaceEnvironment(parsed), CONCLAVE_FENCE: `${held.fence}` },
      title: `conclave ${command}: ${name}`,
      signal: held.signal,
      remainingMs: () => held.remainingMs(),
      killAfterMs,
      foreground,
    });
    return code;
  } finally {
    await release(target, held);
  }
}

async function acquire<H extends Held>(
  target: HoldTarget<H>,
  client: Client,
  options: AcquireOptions & { readonly signal: AbortSignal },
): Promise<H | null> {
  const { isTry, signal, timeoutMs } = options;
  try {
    return await target.acquire(client, options);
  } catch (error) {
    // A timeout means "not acquired" only if the request was waiting in the queue and the client is still connected.
    const isConclusive = timeoutMs !== undefined && !isTry && client.state === 'ready';
    const gaveUp = ConclaveError.is(error, 'DEADLINE_EXCEEDED') && isConclusive;
    if (gaveUp || (ConclaveError.is(error, 'CANCELLED') && signal.aborted)) return null;
    throw error;
  }
}

/** Prints to stderr if there is a child, because stdout belongs to it. */
function announce<H extends Held>(parsed: Arguments, { fence }: H, { extraJson, name }: HoldTarget<H>): void {
  const data = { ...toJsonNameFields(parsed, name), fence, ...extraJson };
  const line = parsed.flag('json') ? JSON.stringify(data) : `acquired ${name}, fence ${fence}`;
  if (parsed.childCommand.length > 0) printError(line);
  else if (parsed.flag('json')) printJson(data);
  else {
    console.log(escapeControls(line));
    printError('No command follows --, so it stays held until you press Ctrl-C.');
  }
}

/** Waits until the process is interrupted or the lock is lost. */
async function waitForEnd<H extends Held>(
  { command, name }: HoldTarget<H>,
  held: H,
  interrupted: AbortSignal,
): Promise<number> {
  // Nothing else keeps the process alive while a lock is simply held.
  const keepAliveTimer = setInterval(() => {}, 60_000);
  try {
    await new Promise<void>((resolve) => {
      for (const signal of [interrupted, held.signal]) {
        if (signal.aborted) resolve();
        signal.addEventListener('abort', () => resolve(), { once: true });
      }
    });
  } finally {
    clearInterval(keepAliveTimer);
  }
  if (!held.signal.aborted) return exitCode.ok;
  const { reason } = held.signal;
  printError(`conclave ${command}: ${name}: lost: ${formatError(reason)}`);
  return exitCode.holdLost;
}

/** Releases on a best-effort basis. If the cluster is unreachable, the lock expires with the session. */
async function release<H extends Held>({ command, name, release: releaseHeld }: HoldTarget<H>, held: H): Promise<void> {
  try {
    if (!held.signal.aborted) await releaseHeld(held, { timeoutMs: releaseTimeoutMs });
  } catch (error) {
    if (!ConclaveError.is(error)) throw error;
    printError(
      `conclave ${command}: failed to release ${name}, which stays held until its TTL expires: ${error.message}`,
    );
  }
}
