import {
  array,
  boolean,
  ConclaveError,
  type Credentials,
  callback,
  check,
  checkArgumentCount,
  checkedLater,
  checkOptions,
  defaultEndpoints,
  metadataRule,
  needsValue,
  object,
  oneOf,
  type Rule,
  type Rules,
  shortText,
  textOrBytes,
} from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { realEnvironment } from '#environment';
import { explainFakeTimers, readOptionalVariable, tokenFileCredentials } from '#process';
import { type CallOptions, callRules } from './call/call.ts';
import { callSafely, reportTo } from './call/callback.ts';
import type { Client } from './client.ts';
import { ClientCore } from './client-core.ts';
import { ClientHandle } from './client-handle.ts';
import { type Key, KeySpace } from './entries/key-space.ts';
import type { Environment, Tracer, Trust } from './platform/environment.ts';

/** Options for `connect`. */
export interface ConnectOptions extends CallOptions {
  /**
   * Member URLs, `ws://host:port` or `wss://host:port`. One reachable member is enough to discover the others.
   * If they belong to two clusters, `connect` fails. If one is down, a client with a lock keeps checking it, and
   * reports that error to `onError`.
   * Default: the comma-separated URLs in `$CONCLAVE_ENDPOINTS`. Without those, a client that has no credentials uses
   * the local cluster of `conclave dev`.
   */
  readonly endpoints?: readonly string[];
  /**
   * Milliseconds to keep trying, 0 to `Infinity`, for example while the cluster starts. Default: 10,000, but `connect`
   * then gives up early if every endpoint refuses the connection.
   */
  readonly timeoutMs?: number;
  /**
   * A name stored with every revision that this client writes, up to 128 bytes. With `credentials`, the principal's
   * name is stored instead. Default: none.
   */
  readonly author?: string;
  /**
   * An access token or JWT, or a function that returns one. The client calls the function at the start, after a refusal
   * and halfway to expiry, and renews without reconnecting. Every result must be for the same principal. A call may
   * take `timeoutMs`, and at least ten seconds. Endpoints beyond loopback must be `wss://`.
   * See docs/operations/security.md.
   * Default: `$CONCLAVE_TOKEN` or the file that `$CONCLAVE_TOKEN_FILE` names, but none if `endpoints` is set.
   */
  readonly credentials?: Credentials | undefined;
  /**
   * Labels for the client's connection and sessions that operators see, up to 1,024 bytes in total. They are merged
   * over the defaults, and an empty value removes one. See docs/reference/locks.md.
   * Default: `host`, `pid` and `program`, but none in a browser.
   */
  readonly metadata?: Readonly<Record<string, string>>;
  /**
   * The root or intermediate certificate authorities to trust for `wss://`, as the contents of a PEM file. Default: the
   * file that `$CONCLAVE_CA` names, or else the authorities that Node.js trusts. Browsers and Workers ignore it.
   */
  readonly ca?: string | Uint8Array | undefined;
  /**
   * A prefix for all keys and names, such as `orders/`, or an empty string for none. See `Client.namespace`.
   * Default: `$CONCLAVE_NAMESPACE`, or else none.
   */
  readonly namespace?: Key;
  /** @hidden Not public API. With `idempotency-key`, our own tools write without opening a session. */
  readonly identity?: 'session' | 'idempotency-key';
  /**
   * Whether `connect` waits for a connection. With `false` it resolves immediately and each call waits instead, so an
   * application can start from its configuration cache or defaults. Default: `true`.
   */
  readonly waitForReady?: boolean;
  /**
   * By default, the client moves to the leader while it is busy, and away from a crowded member. Calls, watches and
   * sessions continue through a move.
   *
   * - `false`: the client changes members only after a failure.
   * - `true`: the client also moves if that bypasses a proxy or load balancer.
   */
  readonly preferLeader?: boolean | undefined;
  /**
   * Receives errors that have no caller, such as exceptions from event listeners, or the reason why the client has had
   * no connection or quorum for 15 seconds. Default: `console.error`, which also takes over if this function fails.
   */
  readonly onError?: (error: unknown, where: string) => void;
  /** Receives warnings about probable mistakes, such as a job that is started twice. Default: `console.warn`. */
  readonly onWarning?: (message: string) => void;
  /**
   * An OpenTelemetry tracer, such as `trace.getTracer('my-service')`. Each request becomes a span. Default: no tracing.
   */
  readonly tracer?: Tracer;
}

const connectRules: Rules<ConnectOptions> = {
  ...callRules,
  endpoints: array,
  author: shortText(limits.maxAuthorBytes),
  credentials: checkedLater,
  metadata: metadataRule,
  ca: textOrBytes,
  namespace: needsValue(textOrBytes),
  identity: { ...oneOf('session', 'idempotency-key'), isHidden: true },
  waitForReady: boolean,
  preferLeader: boolean,
  onError: callback,
  onWarning: callback,
  tracer: {
    expected: 'an object with startSpan()',
    accepts: (value) => object.accepts(value) && 'startSpan' in (value as object),
  },
};

/**
 * Connects to a cluster. Resolves once a member has accepted the connection.
 * @throws `UNAVAILABLE` if every endpoint refuses the connection and `timeoutMs` is not set.
 * @throws `DEADLINE_EXCEEDED` if no member accepts it within `timeoutMs`, which defaults to 10,000.
 * @throws `UNAUTHENTICATED` if the cluster refuses the credentials, or requires some.
 * @throws `INVALID_ARGUMENT` if it has credentials, but neither `endpoints` nor `$CONCLAVE_ENDPOINTS`.
 * @throws `INVALID_ARGUMENT` or `UNSUPPORTED_VERSION` if every endpoint rejects the client.
 */
export async function connect(options: ConnectOptions = {}): Promise<Client> {
  checkArgumentCount('connect', arguments, 1);
  const advice = explainFakeTimers();
  if (advice !== null) realEnvironment.warn?.(advice);
  return createClient(realEnvironment, options, defaultNamespace);
}

/** Like `connect`, but in a given environment, such as the simulator's. */
export async function createClient(
  environment: Environment,
  options: ConnectOptions,
  findNamespace: () => string = () => '',
): Promise<Client> {
  check('options', options, { ...object, expected: "an object such as { endpoints: ['ws://host:port'] }" });
  checkOptions(options, connectRules);
  const {
    author = null,
    // The environment's token is for the environment's cluster, so other endpoints do not receive it.
    credentials = options.endpoints === undefined ? defaultCredentials() : undefined,
    endpoints = readEndpoints() ?? defaultEndpoints(credentials !== undefined),
    identity = 'session',
    metadata = {},
    namespace = findNamespace(),
    preferLeader,
    waitForReady = true,
  } = options;
  checkEndpoints(endpoints);
  const space = new KeySpace().within(namespace);
  const { onError, onWarning = environment.warn, tracer } = options;
  const report = reportTo(onError, environment.report);
  const warn = onWarning && reportingErrors(onWarning, report);
  const trust = parseTrust(options.ca);
  const core = new ClientCore(
    {
      ...environment,
      openSocket: (url, events) => environment.openSocket(url, events, trust, metadata),
      report,
      tracer,
      warn,
    },
    { endpoints, author, credentials, identity, metadata, preferLeader, waitForReady },
  );
  core.checkNamespace(namespace);
  try {
    if (waitForReady) await core.connect(options);
    else void core.connectInBackground();
  } catch (error) {
    await core.close();
    throw error;
  }
  return new ClientHandle(core, space);
}

function parseTrust(ca: ConnectOptions['ca']): Trust {
  const text = typeof ca === 'object' ? new TextDecoder().decode(ca) : ca;
  if (text === undefined || text.includes('CERTIFICATE-----')) return { ca: text };
  // The value is not shown, because it could be a private key.
  throw new ConclaveError(
    'INVALID_ARGUMENT',
    "ca must contain PEM certificates in UTF-8, as in readFileSync('ca.crt')",
  );
}

/** An exception from the application's callback must not interrupt the client. */
function reportingErrors(onWarning: (message: string) => void, report: Environment['report']): typeof onWarning {
  const failed = (error: unknown): void => report(error, 'onWarning');
  return (message) => void callSafely(() => onWarning(message), failed);
}

/** Browsers have no `process`. */
function readVariable(name: string): string | undefined {
  return (globalThis as { readonly process?: { readonly env?: Record<string, string> } }).process?.env?.[name];
}

function defaultNamespace(): string {
  const prefix = readOptionalVariable('CONCLAVE_NAMESPACE');
  // An empty value usually comes from an unset variable in a template, and would mix the keys of applications.
  if (prefix !== '') return prefix ?? '';
  throw new ConclaveError('INVALID_ARGUMENT', '$CONCLAVE_NAMESPACE must not be empty: give it a value or unset it');
}

function defaultCredentials(): Credentials | undefined {
  return readVariable('CONCLAVE_TOKEN') || tokenFileCredentials();
}

function readEndpoints(): readonly string[] | undefined {
  const endpoints = readVariable('CONCLAVE_ENDPOINTS')
    ?.split(',')
    .map((url) => url.trim());
  for (const endpoint of endpoints ?? []) check('each entry of $CONCLAVE_ENDPOINTS', endpoint, memberUrl);
  return endpoints;
}

function checkEndpoints(endpoints: readonly string[]): void {
  if (endpoints.length === 0)
    throw new ConclaveError('INVALID_ARGUMENT', 'endpoints must have at least one URL, got none');
  for (const [i, endpoint] of endpoints.entries()) check(`endpoints[${i}]`, endpoint, memberUrl);
}

const memberUrl: Rule = {
  expected: 'a ws:// or wss:// URL',
  accepts: (value) => typeof value === 'string' && /^(?:wss?:\/\/|unix:)./.test(value),
};
