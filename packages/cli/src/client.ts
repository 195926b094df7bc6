import { readdir, stat } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import {
  type Client,
  ConclaveError,
  type ConclaveErrorCode,
  type ConnectOptions,
  type Credentials,
  connect,
} from '@conclave/client';
import { readCaFile } from '@conclave/client/internal/node';
import { credentialFile, readText } from '@conclave/files/input';
import { defaultEndpoints, formatDuration, messageOf, toToken } from '@conclave/formats';
import { wireLimits } from '@conclave/protocol';
import { adminSocketPath } from '@conclave/server/admin-socket';
import { duration, type Flag, type FlagTable, given, text, toggle } from './command-line/flag.ts';
import { CommandFailed, exitCode, UsageError } from './exit.ts';
import { readInput } from './input.ts';
import { type NamespaceFlags, warnIfNamespaceRepeated } from './namespace.ts';
import { json, type OutputFlags, printError, warnOnce } from './output.ts';
import { loginCredentials } from './saved-logins.ts';

export const defaultTimeoutMs = 10_000;
const directoryPollMs = 50;

interface EndpointFlags extends OutputFlags {
  readonly endpoints: string | undefined;
  readonly ca: string | undefined;
  readonly tokenFile: string | undefined;
}

export const endpointFlags: FlagTable<EndpointFlags> = {
  endpoints: {
    ...text('A,B', 'comma-separated client URLs'),
    defaultHelp: '$CONCLAVE_ENDPOINTS, or without a token ws://127.0.0.1:7401 to 7403',
  },
  ca: { ...text('FILE', 'certificate authorities to trust for wss://'), defaultHelp: '$CONCLAVE_CA' },
  tokenFile: {
    ...text('FILE', 'file with an access token or JWT'),
    defaultHelp: '$CONCLAVE_TOKEN or $CONCLAVE_TOKEN_FILE',
  },
  json,
};

export interface ClientFlags extends EndpointFlags {
  readonly data: string | undefined;
  readonly timeoutMs: number | undefined;
}

/** The flags of a command that connects to a cluster. */
export const clientFlags: FlagTable<ClientFlags> = {
  ...endpointFlags,
  data: {
    ...text('DIR', 'connect as an admin through the data directory of a running member'),
    defaultHelp: '$CONCLAVE_DATA, without endpoints or a token',
    conflicts: ['endpoints', 'tokenFile', 'ca'],
  },
  timeoutMs: {
    ...duration('command timeout', 1, wireLimits.maxDeadlineMs),
    defaultHelp: formatDuration(defaultTimeoutMs),
  },
};

export const reason: Flag<string | undefined> = text('TEXT', 'reason to record with the change');
export const base64: Flag<boolean> = toggle('decode key and name arguments from base64');

/** The addresses of a cluster, and what the command presents there. */
export interface Target extends Pick<ConnectOptions, 'ca' | 'credentials'> {
  readonly endpoints: readonly string[];
}

/**
 * Returns the data directory through which a command connects, if any. A container has its member's in $CONCLAVE_DATA.
 * That is only a last resort, so that a command with a token never runs as an admin instead.
 */
export function findDataDirectory(flags: EndpointFlags & Partial<ClientFlags>): string | undefined {
  if (flags.data !== undefined) return flags.data;
  const { CONCLAVE_DATA, CONCLAVE_ENDPOINTS, CONCLAVE_TOKEN, CONCLAVE_TOKEN_FILE } = process.env;
  const remote = [flags.endpoints, flags.ca, flags.tokenFile, CONCLAVE_ENDPOINTS, CONCLAVE_TOKEN, CONCLAVE_TOKEN_FILE];
  return CONCLAVE_DATA === '' || remote.some((value) => value !== undefined) ? undefined : CONCLAVE_DATA;
}

export async function parseTarget(flags: EndpointFlags & Partial<ClientFlags>): Promise<Target> {
  const directory = findDataDirectory(flags);
  if (directory !== undefined) await waitForDataDirectory(directory, flags.timeoutMs ?? defaultTimeoutMs);
  if (directory !== undefined) return { endpoints: [`unix:${await findAdminSocket(directory)}`] };
  const named = parseEndpoints(flags.endpoints);
  // A login for the default endpoints would be a token too, so it must be found.
  const credentials = await readCredentials(flags.tokenFile, named ?? defaultEndpoints(false));
  const endpoints = named ?? defaultEndpoints(credentials !== undefined);
  // Without --ca, the SDK reads $CONCLAVE_CA.
  const ca = flags.ca === undefined ? undefined : parseCaFile('--ca', flags.ca);
  // Not an error, because the cluster may advertise wss:// URLs during a migration to TLS.
  const plain = endpoints.find((url) => url.startsWith('ws:'));
  if (ca !== undefined && plain !== undefined) warnOnce(`${plain} is not encrypted: --ca applies only to wss://`);
  return { endpoints, ca, credentials };
}

async function findAdminSocket(directory: string): Promise<string> {
  const path = adminSocketPath(directory);
  try {
    // After `statSync` on a socket or pipe, Node.js stops resolving symbolic links, and the next import can fail.
    await stat(path);
  } catch (error) {
    // A missing socket is left to `connect`, because the member may be starting.
    if ((error as NodeJS.ErrnoException).code === 'EACCES') {
      throw new ConclaveError('PERMISSION_DENIED', `cannot open ${directory}: run this as the user that owns it`);
    }
  }
  return path;
}

/** Throws `UsageError` for a wrong path. It waits first, because a member that is starting may still create it. */
async function waitForDataDirectory(directory: string, timeoutMs: number): Promise<void> {
  for (const endMs = performance.now() + timeoutMs; ; await delay(directoryPollMs)) {
    // `findAdminSocket` explains a directory that this user may not read.
    const names = await readdir(directory).catch(({ code }: NodeJS.ErrnoException) => (code === 'EACCES' ? [] : null));
    if (names?.every((name) => name === 'lost+found') === true) return;
    if (names?.some((name) => /^(?:member\.json|identity\.key|admin\.sock)/.test(name)) === true) return;
    if (performance.now() >= endMs) throw new UsageError(`${directory} is not a member's data directory`);
  }
}

/** Returns the certificates in the file that a flag names, as PEM text. */
export function parseCaFile(label: string, path: string): string {
  try {
    return readCaFile(label, path);
  } catch (error) {
    throw new UsageError((error as Error).message);
  }
}

/** Returns `null` if neither the flag nor the environment names any. */
export function parseEndpoints(flag: string | undefined): string[] | null {
  const list = flag ?? process.env['CONCLAVE_ENDPOINTS'];
  if (list === undefined) return null;
  const endpoints = list.split(',').map((url) => url.trim());
  for (const url of endpoints) checkEndpoint(flag === undefined ? '$CONCLAVE_ENDPOINTS' : '--endpoints', url);
  return endpoints;
}

/** Returns the advice for an error which shows that nothing listens at the default endpoints, or `null`. */
export function suggestLocalCluster(message: string): string | null {
  const isRefused = /ECONNREFUSED 127\.0\.0\.1:740[123]\b/.test(message);
  // The SDK gives the same advice if `connect` has no timeout.
  if (!isRefused || message.includes('conclave dev')) return null;
  return 'Start a local cluster with `conclave dev`, or name your cluster with --endpoints or $CONCLAVE_ENDPOINTS.';
}

function checkEndpoint(source: string, url: string): void {
  // The URL is left out, because it may contain a secret.
  if (/[@?#]/.test(url)) throw new UsageError(`${source} must not contain credentials or a query: use --token-file`);
  if (!/^wss?:\/\/./.test(url) || !URL.canParse(url))
    throw new UsageError(`${source} must be URLs such as ws://127.0.0.1:7401, got ${JSON.stringify(url)}`);
  if (new URL(url).pathname !== '/') warnOnce(`only a proxy reads the path of ${url}. For a prefix, use --namespace`);
}

function userName(): string {
  try {
    return process.env['USER'] || userInfo().username;
  } catch {
    // A container can run under a user ID that has no name.
    return `uid ${process.getuid?.()}`;
  }
}

/** The SDK's default would print a stack trace. */
function onError(error: unknown, where: string): void {
  if (!(error instanceof CommandFailed)) printError(`conclave: ${where}: ${messageOf(error)}`);
}

export interface Connection {
  readonly client: Client;
  /** The options for a read: `--timeout`. */
  readonly call: { readonly timeoutMs: number };
}

export interface WriteConnection extends Connection {
  /** The options for a write: also `--reason`, if the command has it. */
  readonly write: { readonly timeoutMs: number; readonly reason?: string };
}

/**
 * Connects, runs `work` and disconnects. A command that needs sessions passes their labels. The others use idempotency
 * keys, which saves opening one.
 */
export async function withClient<T>(
  flags: ClientFlags & NamespaceFlags & { readonly reason?: string | undefined },
  work: (connection: WriteConnection) => Promise<T>,
  sessionLabels?: ConnectOptions['metadata'],
): Promise<T> {
  const { namespace = '', timeoutMs = defaultTimeoutMs } = flags;
  const directory = findDataDirectory(flags);
  const author = `${userName()} (conclave)`;
  const call = { timeoutMs };
  const write = { ...call, ...given({ reason: flags.reason }) };
  // Without a timeout, `connect` fails early if the cluster is down. With --data, the member may be starting.
  const timeout = flags.timeoutMs !== undefined || directory !== undefined ? { timeoutMs } : {};
  const target = await parseTarget(flags);
  // A command may be aimed at one member, so it stays there.
  const options = {
    ...target,
    author,
    ...(sessionLabels === undefined ? { identity: 'idempotency-key' as const } : { metadata: sessionLabels }),
    namespace,
    preferLeader: false,
    onError,
    onWarning: warnOnce,
    ...timeout,
  };
  await using client = await connect(options).catch((cause: ConclaveError) => {
    if (directory === undefined) throw cause;
    throw new ConclaveError(cause.code, `no member is running in ${directory}: ${cause.message}`, { cause });
  });
  if (sessionLabels !== undefined) return await work({ client, call, write });
  // A watch would wait forever for the token file to change.
  let refusal = null as ConclaveError | null;
  client.on('unauthenticated', (error) => {
    refusal = error;
    void client.close();
  });
  return await work({ client, call, write }).catch((error: unknown) => {
    throw ConclaveError.is(error, 'CLIENT_CLOSED') ? (refusal ?? error) : error;
  });
}

export function isAccessError(error: unknown): boolean {
  return ConclaveError.is(error) && exitCodeByError[error.code] === exitCode.denied;
}

const exitCodeByError: Readonly<Partial<Record<ConclaveErrorCode, number>>> = {
  INVALID_ARGUMENT: exitCode.usage,
  NOT_FOUND: exitCode.negative,
  COMPACTED: exitCode.negative,
  FUTURE_REVISION: exitCode.negative,
  POLICY_VIOLATION: exitCode.negative,
  TOO_LARGE: exitCode.limitExceeded,
  LIMIT_EXCEEDED: exitCode.limitExceeded,
  OVERLOADED: exitCode.limitExceeded,
  NO_SPACE: exitCode.limitExceeded,
  LOCK_BUSY: exitCode.negative,
  LOCK_LOST: exitCode.holdLost,
  SESSION_EXPIRED: exitCode.holdLost,
  FENCED: exitCode.holdLost,
  UNAUTHENTICATED: exitCode.denied,
  PERMISSION_DENIED: exitCode.denied,
};

export function toExitCode(error: ConclaveError): number {
  if (error.outcome === 'unknown' && error.code !== 'LOCK_LOST') return exitCode.outcomeUnknown;
  return exitCodeByError[error.code] ?? exitCode.unavailable;
}

export interface KeyFlags extends NamespaceFlags {
  readonly base64: boolean;
}

/** Decodes a key, name or prefix argument according to `--base64`. */
export function parseKey(flags: KeyFlags, word: string): string | Uint8Array {
  if (!flags.base64) {
    warnIfNamespaceRepeated(flags, word);
    return word;
  }
  const bytes = Buffer.from(word, 'base64');
  // Node.js ignores characters that are not base64.
  if (bytes.toString('base64') === word) return new Uint8Array(bytes);
  throw new UsageError(`--base64: ${JSON.stringify(word)} must be base64 with padding`);
}

/** Returns the JSON fields that echo a name argument in its original encoding. */
export function jsonName(flags: KeyFlags, name: string): object {
  return flags.base64 ? { name, nameEncoding: 'base64' } : { name };
}

/** A pipe, as in `--token-file <(vault …)`, can be read only once. */
const tokensByPipe = new Map<string, string>();

/**
 * Reads `--token-file`, `$CONCLAVE_TOKEN`, `$CONCLAVE_TOKEN_FILE` or the login that is saved for the endpoints. A token
 * in a flag would show in `ps`.
 */
export async function readCredentials(
  path: string | undefined,
  endpoints: readonly string[],
): Promise<Credentials | undefined> {
  if (path !== undefined) return fromFile('--token-file', path);
  const { CONCLAVE_TOKEN: token = '', CONCLAVE_TOKEN_FILE: file = '' } = process.env;
  if (token !== '') return token;
  return file === '' ? loginCredentials(endpoints) : fromFile('$CONCLAVE_TOKEN_FILE', file);
}

async function fromFile(source: string, path: string): Promise<Credentials> {
  const read = async (): Promise<string> => {
    const contents = await readInput(`${source} ${path}`, readText(path, credentialFile)).catch((error: unknown) => {
      throw /^(?:conclave_\w{64}|eyJ)/.test(path) ? new UsageError(`${source} must be a path, got a token`) : error;
    });
    if (contents.trim() === '') throw new UsageError(`cannot read ${source} ${path}: it is empty`);
    return toToken(contents, `the contents of ${source} ${path}`);
  };
  const token = tokensByPipe.get(path) ?? (await read());
  // A long-running command picks up a rotated token.
  if ((await stat(path)).isFile()) return read;
  tokensByPipe.set(path, token);
  return token;
}
