// The connection below a WebSocket in Node.js: TCP, TLS or a Unix socket.

import { connect, isIP, type Socket } from 'node:net';
import tls, { type SecureContext } from 'node:tls';
import { checkServerIdentity, trustOptions } from '@conclave/files/certificates';
import { pemFile, readTextSync } from '@conclave/files/input';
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

/** Opens the connection for a `ws://`, `wss://` or `unix:` endpoint. Throws if the trusted CAs are unusable. */
export function openTransport(url: string, trust: Trust): Socket {
  if (url.startsWith(unixScheme)) return connect({ path: url.slice(unixScheme.length) });
  const { hostname, port, protocol } = new URL(url);
  const host = hostname.replaceAll(/^\[|\]$/g, '');
  if (protocol === 'ws:') return connect({ host, port: Number(port || 80) });
  const ca = trustedCa(trust);
  // A resumed session skips certificate checks, so it is valid only for the same host and the same authorities.
  const session = sessions.get(trust)?.find((known) => known.url === url && known.ca === ca)?.ticket;
  const servername = isIP(host) === 0 ? host : '';
  const socket = tls.connect({
    host,
    port: Number(port || 443),
    servername,
    secureContext: secureContextFor(ca, trust.ca === undefined ? `$CONCLAVE_CA ${process.env['CONCLAVE_CA']}` : 'ca'),
    checkServerIdentity,
    session,
    ALPNProtocols: ['http/1.1'],
  });
  // To check the host name, Node.js copies and describes the whole chain, which OpenSSL has already verified. The
  // check reads only the first certificate.
  Object.assign(socket, { getPeerCertificate: socket.getPeerCertificate.bind(socket, false) });
  const others = (): TlsSession[] => (sessions.get(trust) ?? []).filter((known) => known.url !== url);
  sessions.set(trust, others());
  socket.on('session', (ticket) => sessions.set(trust, [...others(), { url, ca, ticket }].slice(-maxSessions)));
  return socket.setNoDelay();
}

let latestContext: { readonly ca: string | undefined; readonly context: SecureContext } | null = null;

/** Reuses the latest context, because creating one parses the certificates again. */
function secureContextFor(ca: string | undefined, source: string): SecureContext {
  if (latestContext === null || latestContext.ca !== ca) {
    const trusted = ca === undefined ? {} : parseAuthorities(source, ca);
    latestContext = { ca, context: tls.createSecureContext(trusted) };
  }
  return latestContext.context;
}

class CaError extends Error {}

/** Returns PEM text. Reads `$CONCLAVE_CA` for each connection, so that a running process picks up a new authority. */
function trustedCa({ ca }: Trust): string | undefined {
  const path = process.env['CONCLAVE_CA'] ?? '';
  return ca ?? (path === '' ? undefined : readText('$CONCLAVE_CA', path));
}

/** Returns the PEM certificates in a file, or throws an error that names `source`, the setting that gave the path. */
export function readCaFile(source: string, path: string): string {
  return parseAuthorities(`${source} ${path}`, readText(source, path)).ca.join('');
}

function readText(source: string, path: string): string {
  try {
    return readTextSync(path, pemFile);
  } catch (error) {
    throw new CaError(`${source} must name a file with PEM certificates, got ${path}: ${(error as Error).message}`);
  }
}

function parseAuthorities(source: string, text: string): ReturnType<typeof trustOptions> {
  try {
    return trustOptions(text);
  } catch (error) {
    throw new CaError(`cannot use ${source}: ${(error as Error).message}`);
  }
}

const trustRemedy = "Trust the cluster's certificate authority with the ca option, --ca or $CONCLAVE_CA";

/** Remedies by error code. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /^UNABLE_TO_(?:VERIFY_LEAF|GET_ISSUER)/,
    `${trustRemedy}. If you already do, add the intermediate certificates to the member's --tls-cert`,
  ],
  [
    /^DEPTH_ZERO_SELF_SIGNED_CERT/,
    `${trustRemedy}. If you already do, this may be the port for peers, not for clients`,
  ],
  [/^(?:SELF_SIGNED_CERT|CERT_SIGNATURE_FAILURE)/, trustRemedy],
  [/^ERR_TLS_CERT_ALTNAME_INVALID/, 'Connect under one of those names, or add this host to the certificate'],
  [
    /^CERT_(?:HAS_EXPIRED|NOT_YET_VALID)/,
    "Check this machine's clock, then renew the member's certificate or that of a CA in its chain",
  ],
  // Node.js has no code for name constraints and weak keys.
  [
    /^(?:INVALID_(?:PURPOSE|CA)|PATH_LENGTH_EXCEEDED|CERT_REJECTED|UNSPECIFIED)$/,
    "The member's certificate chain is not valid for this server, and must be issued again",
  ],
];

/** Explains a TLS error that a retry will not fix. Returns `null` for any other error. */
export function explainTlsError(error: NodeJS.ErrnoException): string | null {
  const { code, message } = error;
  if (error instanceof CaError) return message;
  if (/wrong version number|packet length too long/.test(message)) {
    return 'this port does not speak TLS: use ws://, or start the member with --tls-cert';
  }
  if (message.includes('alert handshake failure')) {
    return 'the member refused the TLS handshake. It probably has no usable certificate: see its log';
  }
  const remedy = remedies.find(([pattern]) => pattern.test(code ?? ''))?.[1];
  return remedy === undefined ? null : `${message}. ${remedy}`;
}
