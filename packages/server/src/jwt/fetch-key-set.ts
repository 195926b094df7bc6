import { readFile, stat } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { type Issuer, wireLimits } from '@conclave/protocol';

/** Shorter than the time that a client waits for its welcome. */
const timeoutMs = 3_000;
const maxKeySetBytes = 262_144;

/** Downloads an issuer's JSON Web Key Set over HTTPS. Redirects are not followed. */
export async function fetchKeySet({ bearerFile, ca, keysUrl }: Issuer): Promise<string> {
  const headers = {
    accept: 'application/jwk-set+json, application/json',
    'user-agent': 'conclave',
    ...(bearerFile !== null && { authorization: `Bearer ${await readBearerToken(bearerFile)}` }),
  };
  const options = { agent: false, headers, signal: AbortSignal.timeout(timeoutMs), ...(ca !== null && { ca }) };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(keysUrl ?? '', options, resolve).on('error', reject);
  });
  if (response.statusCode !== 200) {
    response.destroy();
    throw new Error(`expected HTTP status 200, got ${response.statusCode}`);
  }
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > maxKeySetBytes) throw new Error(`the key set has more than ${maxKeySetBytes} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

/** Accepts only a JWT. Otherwise an admin could make the member send any of its files, such as its private key. */
async function readBearerToken(path: string): Promise<string> {
  const file = await stat(path);
  const isPlausible = file.isFile() && file.size > 0 && file.size <= wireLimits.maxCredentialsBytes;
  const token = isPlausible ? (await readFile(path, 'utf8')).trim() : '';
  if (/^eyJ[\w-]+\.[\w-]+\.[\w-]+$/.test(token)) return token;
  throw new Error(`the bearer file ${path} must contain a JWT`);
}
