// The flow shared by `lock` and `elect`: acquire, hold until the child exits or a signal arrives, release.
import { once } from 'node:events';
import { type Client, ConclaveError, type Held, type HoldOptions } from '@conclave/client';
import { formatDuration, messageOf } from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { base64, type ClientFlags, clientFlags, defaultTimeoutMs, jsonName, withClient } from './client.ts';
import { duration, type FlagTable, given, toggle } from './command-line/flag.ts';
import { exitCode, NegativeResult, UsageError } from './exit.ts';
import { namespace, namespaceEnvironment } from './namespace.ts';
import { printError, printLine } from './output.ts';
import { commandMetadata } from './session-metadata.ts';
import { sessionTtl } from './session-ttl.ts';
import { onTerminationSignal } from './signals.ts';
import { supervise } from './supervisor.ts';

const defaultKillAfterMs = 2_000;
const waitNoticeMs = 1_000;
const releaseTimeoutMs = 5_000;
const nestedNotice = ', but this command already runs under it. Locks are not reentrant, so the wait may never end';

export interface SessionFlags extends ClientFlags {
  readonly ttlMs: number | undefined;
  readonly maxWaitMs: number | undefined;
  readonly killAfterMs: number | undefined;
  readonly foreground: boolean;
  readonly namespace: string | undefined;
}

/** The flags of a command that runs COMMAND in a session. */
export const sessionFlags: FlagTable<SessionFlags> = {
  ttlMs: sessionTtl('session time to live'),
  maxWaitMs: duration('exit with 1 after waiting this long in the queue', 1),
  killAfterMs: {
    ...duration('delay between SIGTERM and SIGKILL, at most half the TTL', 0, limits.maxTtlMs),
    defaultHelp: formatDuration(defaultKillAfterMs),
  },
  foreground: toggle('let COMMAND use the terminal'),
  namespace,
  ...clientFlags,
  timeoutMs: { ...clientFlags.timeoutMs, help: 'timeout for connecting and for non-blocking attempts' },
};

interface HoldFlags extends SessionFlags {
  readonly hold: boolean;
  readonly base64: boolean;
}

export const holdFlags: FlagTable<HoldFlags> = {
  hold: toggle('hold until interrupted, instead of running a COMMAND'),
  base64,
  ...sessionFlags,
};

type AcquireOptions = HoldOptions & {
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
  /** The words after `--`. Without any, the hold lasts until the process is interrupted. */
  readonly child: readonly string[];
  readonly extraJson?: Readonly<Record<string, unknown>>;
  /** Returns `null` if a non-blocking attempt fails. */
  readonly acquire: (client: Client, options: AcquireOptions) => Promise<H | null>;
  readonly release: (held: H, options: { readonly timeoutMs: number }) => Promise<void>;
}

/**
 * A healthy session drops to two thirds of its TTL between renewals. Capping the grace period at half the TTL keeps
 * that from triggering SIGTERM.
 */
export function resolveKillAfter(flags: SessionFlags): number {
  const maxMs = Math.floor((flags.ttlMs ?? limits.defaultTtlMs) / 2);
  const { killAfterMs = Math.min(defaultKillAfterMs, maxMs) } = flags;
  if (killAfterMs <= maxMs) return killAfterMs;
  const limit = `${formatDuration(maxMs)} (half the TTL)`;
  throw new UsageError(`--kill-after must be at most ${limit}, got ${formatDuration(killAfterMs)}`);
}

/** A `maxWaitMs` of 0 makes a single non-blocking attempt. */
export async function acquireAndHold<H extends Held>(flags: HoldFlags, target: HoldTarget<H>): Promise<number> {
  const hasChild = target.child.length > 0;
  if (hasChild && flags.hold) throw new UsageError('--hold cannot be combined with a command');
  if (!hasChild && (flags.foreground || flags.killAfterMs !== undefined)) {
    const flag = flags.foreground ? '--foreground' : '--kill-after';
    throw new UsageError(`${flag} does not apply to ${target.command} without a COMMAND`);
  }
  const deadlineMs = performance.now() + (flags.timeoutMs ?? defaultTimeoutMs);
  const labels = commandMetadata(target.command, target.child);
  const resolved = { ...flags, killAfterMs: resolveKillAfter(flags) };
  return withClient(flags, async ({ client }) => hold(resolved, target, client, deadlineMs), labels);
}

async function hold<H extends Held>(
  flags: HoldFlags & { readonly killAfterMs: number },
  target: HoldTarget<H>,
  client: Client,
  deadlineMs: number,
): Promise<number> {
  const { foreground, killAfterMs, ttlMs, maxWaitMs } = flags;
  const { child, command, name } = target;
  const interrupted = new AbortController();
  const stopListening = onTerminationSignal(() => interrupted.abort());
  const { signal } = interrupted;
  const isTry = maxWaitMs === 0;
  const timeoutMs = isTry ? Math.max(1, Math.ceil(deadlineMs - performance.now())) : maxWaitMs;
  // The session is the client's own, so the SDK replaces it and queues again if it expires during the wait.
  const options = { signal, isTry, ...given({ timeoutMs, ttlMs }) };
  const notice = setTimeout(() => {
    if (!isTry && !flags.json) printError(`waiting for ${name}${isInherited(target) ? nestedNotice : ''}`);
  }, waitNoticeMs);
  const held = await acquire(target, client, options).finally(() => clearTimeout(notice));
  if (held === null && signal.aborted) return exitCode.negative;
  if (held === null) throw new NegativeResult(`${name} was not acquired`);
  announce(flags, held, target);
  try {
    if (child.length === 0) return await waitForEnd(target, held, interrupted.signal);
    if (interrupted.signal.aborted) return exitCode.negative;
    stopListening();
    const { code } = await supervise({
      command: child,
      environment: { ...target.environment, ...namespaceEnvironment(flags), CONCLAVE_FENCE: `${held.fence}` },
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

/** Returns whether an outer command has passed one of the target's names on to this one. */
function isInherited({ environment }: Pick<HoldTarget<Held>, 'environment'>): boolean {
  return Object.entries(environment).some(([variable, names]) => {
    const inherited = process.env[variable]?.split('\n') ?? [];
    return names.split('\n').some((name) => inherited.includes(name));
  });
}

async function acquire<H extends Held>(
  target: HoldTarget<H>,
  client: Client,
  options: AcquireOptions & { readonly signal: AbortSignal },
): Promise<H | null> {
  try {
    return await target.acquire(client, options);
  } catch (error) {
    if (ConclaveError.is(error, 'LOCK_BUSY')) return null;
    if (ConclaveError.is(error, 'CANCELLED') && options.signal.aborted) return null;
    throw error;
  }
}

/** Prints to stderr if there is a child, because stdout belongs to it. */
function announce<H extends Held>(flags: HoldFlags, { fence }: H, { child, extraJson, name }: HoldTarget<H>): void {
  const data = { ...jsonName(flags, name), fence, ...extraJson };
  const print = child.length > 0 ? printError : printLine;
  print(flags.json ? JSON.stringify(data) : `acquired ${name}, fence ${fence}`);
}

/** Waits until the process is interrupted or the lock is lost. */
async function waitForEnd<H extends Held>(
  { command, name }: HoldTarget<H>,
  held: H,
  interrupted: AbortSignal,
): Promise<number> {
  // Nothing else keeps the process alive while a lock is simply held.
  const keepAliveTimer = setInterval(() => {}, 60_000);
  if (!interrupted.aborted && !held.signal.aborted)
    await Promise.race([once(interrupted, 'abort'), once(held.signal, 'abort')]);
  clearInterval(keepAliveTimer);
  if (!held.signal.aborted) return exitCode.ok;
  const { reason } = held.signal;
  printError(`conclave ${command}: ${name}: lost: ${messageOf(reason)}`);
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
