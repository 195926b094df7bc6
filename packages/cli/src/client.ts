import { stat } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { type Client, ConclaveError, type ConclaveErrorCode, type ConnectOptions, connect } from '@conclave/client';
import { readCaFile } from '@conclave/client/internal';
import type { Arguments, Option } from './command.ts';
import { parseCredentials } from './credentials.ts';
import { exitCode, UsageError } from './exit.ts';
import { parseNamespace, warnIfNamespaceRepeated } from './namespace.ts';
import { formatError, printError, warnOnce } from './output.ts';

/** Flags for commands that connect to a cluster but have no timeout. */
export const endpointOptions: Readonly<Record<string, Option>> = {
  endpoints: {
    type: 'string',
    value: 'A,B',
    help: 'comma-separated client URLs',
    default: '$CONCLAVE_ENDPOINTS or ws://127.0.0.1:7401 to 7403',
  },
  ca: { type: 'string', value: 'FILE', help: 'certificate authorities to trust for wss://', default: '$CONCLAVE_CA' },
  'token-file': {
    type: 'string',
    value: 'FILE',
    help: 'file with an access token or JWT',
    default: '$CONCLAVE_TOKEN or $CONCLAVE_TOKEN_FILE',
  },
  json: { type: 'boolean', help: 'print JSON' },
};

/** Flags for commands that connect to a cluster. */
export const clientOptions: Readonly<Record<string, Option>> = {
  ...endpointOptions,
  data: { type: 'string', value: 'DIR', help: 'connect as an admin through the data directory of a running member' },
  'timeout-ms': { type: 'string', value: 'MS', help: 'command timeout', default: '10000' },
};

export const consistencyOption: Readonly<Record<string, Option>> = {
  consistency: {
    type: 'string',
    value: 'LEVEL',
    help: 'linearizable, or local (may be stale)',
    default: 'linearizable',
  },
};

export const reasonOption: Readonly<Record<string, Option>> = {
  reason: { type: 'string', value: 'TEXT', help: 'reason to record with the change' },
};

const defaultEndpoints = ['ws://127.0.0.1:7401', 'ws://127.0.0.1:7402', 'ws://127.0.0.1:7403'];
const defaultTimeoutMs = 10_000;
const maxTimeoutMs = 3_600_000;

/** The addresses of a cluster, and what the command presents there. */
export interface Target extends Pick<ConnectOptions, 'ca' | 'credentials'> {
  readonly endpoints: readonly string[];
}

export async function parseTarget(parsed: Arguments): Promise<Target> {
  if (parsed.has('data')) return { endpoints: [`unix:${await findAdminSocket(parsed)}`] };
  // Without --ca, the SDK reads $CONCLAVE_CA.
  const [endpoints, ca] = [parseEndpoints(parsed), parseCaFile(parsed, 'ca')];
  // Not an error, because the cluster may advertise wss:// URLs during a migration to TLS.
  const plain = endpoints.find((url) => url.startsWith('ws:'));
  if (ca !== undefined && plain !== undefined) warnOnce(`${plain} is not encrypted: --ca applies only to wss://`);
  return { endpoints, ca, credentials: await parseCredentials(parsed) };
}

async function findAdminSocket(parsed: Arguments): Promise<string> {
  const directory = parsed.required('data');
  const conflict = ['endpoints', 'token-file', 'ca'].find((flag) => parsed.has(flag));
  if (conflict !== undefined) throw new UsageError(`--data cannot be combined with --${conflict}`);
  const path = (await import('@conclave/server')).adminSocketPath(directory);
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

/** Returns the certificates in the file that a flag names, as PEM text. */
export function parseCaFile(parsed: Arguments, flag: string): string | undefined {
  const path = parsed.text(flag);
  if (path === undefined) return undefined;
  try {
    return readCaFile(`--${flag}`, path);
  } catch (error) {
    throw new UsageError((error as Error).message);
  }
}

function parseEndpoints(parsed: Arguments): string[] {
  const list = parsed.text('endpoints') ?? process.env['CONCLAVE_ENDPOINTS'];
  if (list === undefined) return defaultEndpoints;
  const endpoints = list.split(',').map((url) => url.trim());
  for (const url of endpoints) checkEndpoint(parsed.has('endpoints') ? '--endpoints' : '$CONCLAVE_ENDPOINTS', url);
  return endpoints;
}

function checkEndpoint(source: string, url: string): void {
  // The URL is left out, because it may contain a secret.
  if (/[@?#]/.test(url)) throw new UsageError(`${source} must not contain credentials or a query: use --token-file`);
  if (!/^wss?:\/\/./.test(url) || !URL.canParse(url))
    throw new UsageError(`${source} must be URLs such as ws://127.0.0.1:7401, got ${JSON.stringify(url)}`);
  if (new URL(url).pathname !== '/') warnOnce(`only a proxy reads the path of ${url}. For a prefix, use --namespace`);
}

export function hasExplicitEndpoints(parsed: Arguments): boolean {
  return parsed.has('endpoints') || parsed.has('data') || process.env['CONCLAVE_ENDPOINTS'] !== undefined;
}

export function parseTimeout(parsed: Arguments): number {
  return parsed.number('timeout-ms', 1, maxTimeoutMs, defaultTimeoutMs);
}

export function parseConsistency(parsed: Arguments): 'linearizable' | 'local' {
  return parsed.choice('consistency', ['linearizable', 'local']) ?? 'linearizable';
}

export function parseReason(parsed: Arguments): { readonly reason?: string } {
  const reason = parsed.text('reason');
  return reason === undefined ? {} : { reason };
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
  printError(`conclave: ${where}: ${formatError(error)}`);
}

/** Connects, runs `work` and disconnects. Uses idempotency keys by default, to avoid opening a session. */
export async function withClient<T>(
  parsed: Arguments,
  work: (client: Client) => Promise<T>,
  identity: 'session' | 'idempotency-key' = 'idempotency-key',
): Promise<T> {
  const author = `${userName()} (conclave)`;
  const directory = parsed.text('data');
  // Without a timeout, `connect` fails early if the cluster is down. With --data, the member may be starting.
  const waits = parsed.has('timeout-ms') || directory !== undefined;
  const timeout = waits ? { timeoutMs: parseTimeout(parsed) } : {};
  const namespace = parseNamespace(parsed);
  const target = await parseTarget(parsed);
  // A command may be aimed at one member, so it stays there.
  const options = { ...target, author, identity, namespace, preferLeader: false, onError, ...timeout };
  await using client = await connect(options).catch((cause: ConclaveError) => {
    if (directory === undefined) throw cause;
    throw new ConclaveError(cause.code, `no member is running in ${directory}: ${cause.message}`, { cause });
  });
  if (identity === 'session') return await work(client);
  // A watch would wait forever for the token file to change.
  let refusal = null as ConclaveError | null;
  client.on('unauthenticated', (error) => {
    refusal = error;
    void client.close();
  });
  return await work(client).catch((error: unknown) => {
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
  TOO_LARGE: exitCode.limitExceeded,
  LIMIT_EXCEEDED: exitCode.limitExceeded,
  OVERLOADED: exitCode.limitExceeded,
  NO_SPACE: exitCode.limitExceeded,
  LOCK_LOST: exitCode.holdLost,
  SESSION_EXPIRED: exitCode.holdLost,
  FENCED: exitCode.holdLost,
  UNAUTHENTICATED: exitCode.denied,
  PERMISSION_DENIED: exitCode.denied,
};

export function toExitCode(error: ConclaveError): number {
  if (error.outcome === 'unknown') return exitCode.outcomeUnknown;
  return exitCodeByError[error.code] ?? exitCode.unavailable;
}

export { ConclaveError };

export const base64Option: Readonly<Record<string, Option>> = {
  base64: { type: 'boolean', help: 'decode key and name arguments from base64' },
};

/** Decodes a key, name or prefix argument according to `--base64`. */
export function parseKey(parsed: Arguments, text: string): string | Uint8Array {
  if (!parsed.flag('base64')) {
    warnIfNamespaceRepeated(parsed, text);
    return text;
  }
  const bytes = Buffer.from(text, 'base64');
  // Node.js ignores characters that are not base64.
  if (bytes.toString('base64') === text) return new Uint8Array(bytes);
  throw new UsageError(`--base64: ${JSON.stringify(text)} must be base64 with padding`);
}

/** Returns the JSON fields that echo a name argument in its original encoding. */
export function toJsonNameFields(
  parsed: Arguments,
  name: string,
): { readonly name: string; readonly nameEncoding?: 'base64' } {
  return parsed.flag('base64') ? { name, nameEncoding: 'base64' } : { name };
}
