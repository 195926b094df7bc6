import { type IncomingMessage, request as requestPlain } from 'node:http';
import { request as requestSecure } from 'node:https';
import { text } from 'node:stream/consumers';

/** A server that is still starting can accept a request and never respond. */
const timeoutMs = 2_000;

interface RequestOptions {
  readonly ca?: string | undefined;
  readonly authorization?: string | undefined;
  /** Makes the request a POST. */
  readonly json?: object;
}

/** Returns the body of a successful response. Unlike `fetch`, it accepts a certificate authority. */
export async function request(url: string, { authorization, ca, json }: RequestOptions = {}): Promise<string> {
  const send = ca === undefined ? requestPlain : requestSecure;
  const method = json === undefined ? 'GET' : 'POST';
  const headers = authorization === undefined ? {} : { authorization };
  const options = { method, headers, ca, agent: false, signal: AbortSignal.timeout(timeoutMs) };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    send(url, options, resolve).on('error', reject).end(JSON.stringify(json));
  });
  const body = await text(response);
  if (response.statusCode !== 200) throw new Error(`${url} failed with status ${response.statusCode}: ${body}`);
  return body;
}

/** Returns whether a request succeeds. */
export async function probe(url: string, options: RequestOptions = {}): Promise<boolean> {
  try {
    await request(url, options);
    return true;
  } catch {
    // Not up yet.
    return false;
  }
}
