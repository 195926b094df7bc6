// The connection below a WebSocket in Node.js: TCP, TLS or a Unix socket.
import { readFileSync } from 'node:fs';
import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls, createSecureContext, type SecureContext } from 'node:tls';
import type { Trust } from './environment.ts';

interface TlsSession {
  readonly url: string;
  readonly ca: string | undefined;
  readonly ticket: Buffer;
}

/** The latest TLS sessions of each client, one per URL. */
const sessions = new WeakMap<Trust, readonly TlsSession[]>();
const maxSessions = 16;

export const unixScheme = 'unix:';

/** Opens the connection for a `ws://`, `wss://` or `unix:` endpoint. Throws if `$CONCLAVE_CA` is unusable. */
export function openTransport(url: string, trust: Trust): Socket {
  if (url.startsWith(unixScheme)) return connect({ path: url.slice(unixScheme.length) });
  const { hostname, port, protocol } = new URL(url);
  const host = hostname.replaceAll(/^\[|\]$/g, '');
  if (protocol === 'ws:') return connect({ host, port: Number(port || 80) });
  const ca = trust.ca ?? readDefaultCa();
  // A resumed session skips certificate checks, so it is valid only for the same host and the same authorities.
  const session = sessions.get(trust)?.find((known) => known.url === url && known.ca === ca)?.ticket;
  const servername = isIP(host) === 0 ? host : '';
  const socket = connectTls({
    host,
    port: Number(port || 443),
    servername,
    secureContext: secureContextFor(ca),
    session,
    ALPNProtocols: ['http/1.1'],
  });
  const others = (): TlsSession[] => (sessions.get(trust) ?? []).filter((known) => known.url !== url);
  sessions.set(trust, others());
  socket.on('session', (ticket) => sessions.set(trust, [...others(), { url, ca, ticket }].slice(-maxSessions)));
  return socket.setNoDelay();
}

let latestContext: { readonly ca: string | undefined; readonly context: SecureContext } | null = null;

/** Reuses the latest context, because creating one parses the certificates again. */
function secureContextFor(ca: string | undefined): SecureContext {
  if (latestContext === null || latestContext.ca !== ca) latestContext = { ca, context: createSecureContext({ ca }) };
  return latestContext.context;
}

class CaFileError extends Error {}

/** Reads the file for each connection, so that a running process picks up a new authority. */
function readDefaultCa(): string | undefined {
  const path = process.env['CONCLAVE_CA'] ?? '';
  if (path === '') return undefined;
  let problem = 'no certificate found';
  try {
    const text = readFileSync(path, 'utf8');
    if (text.includes('CERTIFICATE-----')) return text;
  } catch (error) {
    problem = String((error as NodeJS.ErrnoException).code);
  }
  throw new CaFileError(`$CONCLAVE_CA must name a file with PEM certificates, got ${path}: ${problem}`);
}

/** Remedies by error code. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /^(?:UNABLE_TO_(?:VERIFY_LEAF|GET_ISSUER)|(?:DEPTH_ZERO_)?SELF_SIGNED_CERT|CERT_SIGNATURE_FAILURE)/,
    "Trust the cluster's certificate authority with the ca option, --ca or $CONCLAVE_CA",
  ],
  [/^ERR_TLS_CERT_ALTNAME_INVALID/, 'Connect under one of those names, or add this host to the certificate'],
  [/^CERT_(?:HAS_EXPIRED|NOT_YET_VALID)/, "Check this machine's clock, or renew the member's certificate"],
];

/** Explains a TLS error that a retry will not fix. Returns `null` for any other error. */
export function explainTlsError(error: NodeJS.ErrnoException): string | null {
  const { code, message } = error;
  if (error instanceof CaFileError) return message;
  if (/wrong version number|packet length too long/.test(message)) {
    return 'this port does not speak TLS: use ws://, or start the member with --tls-cert';
  }
  const remedy = remedies.find(([pattern]) => pattern.test(code ?? ''))?.[1];
  return remedy === undefined ? null : `${message}. ${remedy}`;
}
