import type { IncomingMessage } from 'node:http';
import type { ConnectionOptions } from 'node:tls';
import { gunzipSync } from 'node:zlib';
import { trustOptions } from '@conclave/files/certificates';
import { readRegularFile } from '@conclave/files/input';
import { quote } from '@conclave/member';
import { type Issuer, wireLimits } from '@conclave/protocol';
import { describeNetworkError } from '../net/network-error.ts';
import { sendRequest } from '../net/outbound-request.ts';
import { proxyFor } from '../net/proxy.ts';

/** Time for all requests of one fetch. A lost DNS packet alone costs five seconds. */
const fetchTimeoutMs = 10_000;
const maxRequests = 5;
const maxDocumentBytes = 262_144;
const redirectStatuses = new Set([301, 302, 303, 307, 308]);

/** A JSON document, or the URL to request next. */
type Step = { readonly document: unknown } | { readonly next: URL };

/** Downloads an issuer's JSON Web Key Set. Follows redirects and OpenID Connect discovery, but only over HTTPS. */
export async function fetchKeySet(
  { bearerFile, ca, issuer, keysUrl }: Issuer,
  timeoutMs: number = fetchTimeoutMs,
): Promise<unknown> {
  const first = parseUrl(keysUrl);
  const bearer = bearerFile === null ? null : await readBearerToken(bearerFile);
  const trust = ca === null ? {} : parseCa(ca);
  const signal = AbortSignal.timeout(timeoutMs);
  let url = first;
  for (let requests = 0; requests < maxRequests; requests++) {
    const headers = {
      accept: 'application/json, application/jwk-set+json',
      'user-agent': 'conclave',
      // The admin entrusted the token only to the server of `keysUrl`.
      ...(bearer !== null && url.origin === first.origin && { authorization: `Bearer ${bearer}` }),
    };
    const proxy = proxyFor(url, process.env);
    try {
      const request = { url, proxy, headers, trust, maxBodyBytes: maxDocumentBytes, signal };
      const step = await sendRequest(request, async (response) => readStep(response, request.url, issuer));
      if ('document' in step) return step.document;
      url = step.next;
    } catch (error) {
      const route = proxy === null ? url.href : `${url.href} through the proxy ${proxy.host}`;
      const reason = signal.aborted ? `no complete response within ${timeoutMs} ms` : describeNetworkError(error);
      throw new Error(`GET ${route}: ${reason}`, { cause: error });
    }
  }
  throw new Error(`GET ${first.href}: no key set after ${maxRequests} requests, because of redirects`);
}

async function readStep(response: IncomingMessage, url: URL, expectedIssuer: string): Promise<Step> {
  const { headers, statusCode = 0 } = response;
  if (redirectStatuses.has(statusCode)) return { next: parseUrl(headers.location, url) };
  if (statusCode !== 200) throw new Error(`expected HTTP status 200, got ${statusCode}`);
  const document = await readJson(response);
  const { issuer, jwks_uri: keysUrl, keys } = (document ?? {}) as Readonly<Record<string, unknown>>;
  if (keys !== undefined || keysUrl === undefined) return { document };
  // OpenID Connect Discovery 1.0 §4.3.
  if (issuer === expectedIssuer) return { next: parseUrl(keysUrl) };
  throw new Error(
    `the discovery document is for the issuer ${quote(issuer)}, not ${quote(expectedIssuer)}. ` +
      `Use that issuer exactly. If your JWTs have another iss, use the key URL ${quote(keysUrl)}`,
  );
}

/** Ignores the content type, because many providers serve static files with a wrong one. */
async function readJson(response: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > maxDocumentBytes) throw new Error(`the response has more than ${maxDocumentBytes} bytes`);
    chunks.push(chunk);
  }
  let body = Buffer.concat(chunks);
  // Object stores serve a compressed file as it is, whatever the request accepts.
  if (response.headers['content-encoding'] === 'gzip') body = gunzipSync(body, { maxOutputLength: maxDocumentBytes });
  try {
    return JSON.parse(new TextDecoder().decode(body));
  } catch {
    // The SyntaxError quotes the body, which must stay out of the log.
    throw new Error(`expected JSON, got the content type ${quote(response.headers['content-type'])}`);
  }
}

function parseCa(ca: string): ConnectionOptions {
  try {
    return trustOptions(ca);
  } catch (error) {
    throw new Error(`cannot use the CA file: ${(error as Error).message}`, { cause: error });
  }
}

function parseUrl(text: unknown, base?: URL): URL {
  const url = typeof text === 'string' ? URL.parse(text, base?.href) : null;
  if (url?.protocol === 'https:') return url;
  throw new Error(`expected an https:// URL, got ${quote(text)}`);
}

/** Accepts only a JWT. Otherwise an admin could make the member send any of its files, such as its private key. */
async function readBearerToken(path: string): Promise<string> {
  const text = await readRegularFile(path, { maxBytes: wireLimits.maxCredentialsBytes }).catch((error: Error) => {
    throw new Error(`the bearer file ${path} must contain a JWT: ${error.message}`);
  });
  const token = text.trim();
  if (/^eyJ[\w-]+\.[\w-]+\.[\w-]+$/.test(token)) return token;
  throw new Error(`the bearer file ${path} must contain a JWT`);
}
