// One request to a webhook. Its URL is a credential, so no error quotes any part of it.

import { createHash, createHmac } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { Message, Reply } from '@conclave/config-server';
import { readRegularFile } from '@conclave/files/input';
import { hostOf, isLoopback } from '../config/options.ts';
import type { WebhookSettings } from '../config/settings.ts';
import { OutboundError, sendRequest } from '../net/outbound-request.ts';
import { proxyFor } from '../net/proxy.ts';
import { hasStandardRetryAfter, translateForChat } from './chats.ts';

const requestTimeoutMs = 10_000;
const maxFileBytes = 8_192;
/** The minimum of the Standard Webhooks specification. */
const minKeyBytes = 24;

/** Reads the files anew, so that a URL or secret can change without a restart. Rejects if there is no response. */
export async function post(
  { secretFile, urlFile }: Pick<WebhookSettings, 'secretFile' | 'urlFile'>,
  message: Message,
  cancel?: AbortSignal,
  timeoutMs: number = requestTimeoutMs,
): Promise<Reply> {
  const url = parseUrl(await readSetting('urlFile', urlFile));
  const keys = secretFile === undefined ? [] : parseSecrets(await readSetting('secretFile', secretFile));
  // No chat verifies a signature, so a receiver with a secret is a program, whatever its URL looks like.
  const body = keys.length === 0 ? translateForChat(url, message.body) : message.body;
  const proxy = url.protocol === 'https:' ? proxyFor(url, process.env) : null;
  cancel?.throwIfAborted();
  const attempt = new AbortController();
  const abort = (): void => attempt.abort();
  const timer = setTimeout(abort, timeoutMs);
  cancel?.addEventListener('abort', abort);
  const { signal } = attempt;
  try {
    const headers = headersOf(message, keys);
    return await sendRequest({ url, proxy, headers, body, maxBodyBytes: 0, signal }, async (reply) =>
      toReply(reply, url),
    );
  } catch (error) {
    const reason = signal.aborted ? `no response within ${timeoutMs} ms` : describe(error);
    // oxlint-disable-next-line preserve-caught-error -- the cause can name the host
    throw new Error(proxy === null ? reason : `${reason}, through the proxy ${proxy.host}`);
  } finally {
    clearTimeout(timer);
    cancel?.removeEventListener('abort', abort);
  }
}

/** See https://www.standardwebhooks.com. Each key signs, so that receivers can change theirs at any time. */
function headersOf({ body, id: name }: Message, keys: readonly Buffer[]): Record<string, string> {
  const id = `msg_${createHash('sha256').update(name).digest('hex').slice(0, 32)}`;
  const timestamp = String(Math.floor(Date.now() / 1_000));
  const sign = (key: Buffer): string => createHmac('sha256', key).update(`${id}.${timestamp}.${body}`).digest('base64');
  return {
    'content-type': 'application/json',
    'user-agent': 'conclave',
    'webhook-id': id,
    'webhook-timestamp': timestamp,
    ...(keys.length > 0 && { 'webhook-signature': keys.map((key) => `v1,${sign(key)}`).join(' ') }),
  };
}

/** A redirect is a failure. Slack answers a wrong URL with one, and its target would answer with status 200. */
async function toReply(response: IncomingMessage, url: URL): Promise<Reply> {
  const { headers, statusCode: status = 0 } = response;
  const retryAfterMs = hasStandardRetryAfter(url) ? 1_000 * (Number(headers['retry-after']) || 0) : 0;
  if (status >= 200 && status < 300) return { status, problem: null, retryAfterMs };
  const detail = status >= 300 && status < 400 ? 'redirects are not followed' : await readErrorCode(response);
  return { status, problem: `HTTP status ${status}${detail === null ? '' : ` (${detail})`}`, retryAfterMs };
}

/** Returns a body such as Slack's `channel_is_archived`. Any other could repeat the URL. */
async function readErrorCode(response: IncomingMessage): Promise<string | null> {
  const first = await response[Symbol.asyncIterator]()
    .next()
    .catch(() => null);
  return /^[a-z_]{1,48}$/.exec(String(first?.value ?? ''))?.[0] ?? null;
}

function describe(error: unknown): string {
  return error instanceof OutboundError ? error.message : `the request failed: ${codeOf(error)}`;
}

/** The message of a network error names the host, which is the secret part of some URLs. */
function codeOf(error: unknown): string {
  return (error as NodeJS.ErrnoException).code ?? (error as Error).name;
}

async function readSetting(name: 'urlFile' | 'secretFile', path: string): Promise<string> {
  try {
    return (await readRegularFile(path, { maxBytes: maxFileBytes })).trim();
  } catch (error) {
    // The path is left out, because it may be the secret itself.
    throw new Error(`${name} must be the path of a readable file: ${(error as Error).message}`, { cause: error });
  }
}

function parseUrl(text: string): URL {
  const url = /^\S+$/.test(text) ? URL.parse(text) : null;
  const isLocal = url?.protocol === 'http:' && isLoopback(hostOf(url));
  if (url !== null && (url.protocol === 'https:' || isLocal)) return url;
  throw new Error('urlFile must hold one URL that starts with https://, or with http:// for this machine');
}

function parseSecrets(text: string): Buffer[] {
  return text.split(/\s+/).map((secret) => {
    const key = Buffer.from(secret.slice('whsec_'.length), 'base64');
    // Node.js skips what is not base64, so a receiver's library could get another key from the same text.
    if (secret === `whsec_${key.toString('base64')}` && key.length >= minKeyBytes) return key;
    throw new Error(
      `secretFile must hold whsec_ and at least ${minKeyBytes} bytes in base64: ` +
        'create one with `echo "whsec_$(openssl rand -base64 32)"`',
    );
  });
}
