// Asks a cluster how people sign in. The cluster is not trusted yet.
import { get as getPlain, type IncomingMessage } from 'node:http';
import { get as getSecure } from 'node:https';
import type { Provider } from '@conclave/admin-tasks/sign-in';
import { checkServerIdentity, trustOptions } from '@conclave/files/certificates';
import { formatDuration, messageOf } from '@conclave/formats';
import { defaultTimeoutMs } from '../../client.ts';
import { NegativeResult, UsageError } from '../../exit.ts';

const maxResponseBytes = 1_048_576;

/** Returns the provider with this name, or the cluster's only one. */
export async function chooseProvider(
  endpoints: readonly string[],
  ca: string | undefined,
  name: string | undefined,
): Promise<Provider> {
  const providers = await Promise.any(endpoints.map(async (endpoint) => listProviders(endpoint, ca))).catch(
    (error: AggregateError) => Promise.reject(error.errors[0] as Error),
  );
  if (providers.length === 0)
    throw new NegativeResult(
      'this cluster offers no sign-in: an admin can add it with `conclave issuer set --sign-in`',
    );
  const [chosen, ...others] = providers.filter((provider) => name === undefined || provider.name === name);
  if (chosen !== undefined && others.length === 0) return chosen;
  const names = providers.map((provider) => provider.name).join(', ');
  throw new UsageError(`ISSUER must be one of ${names}${name === undefined ? '' : `, got ${JSON.stringify(name)}`}`);
}

/** `fetch` cannot trust the cluster's CA. */
async function listProviders(endpoint: string, ca: string | undefined): Promise<readonly Provider[]> {
  const url = `${endpoint.replace(/^ws/, 'http').replace(/\/$/, '')}/v1/sign-in`;
  const signal = AbortSignal.timeout(defaultTimeoutMs);
  try {
    const get = url.startsWith('https:') ? getSecure : getPlain;
    const options = { signal, agent: false, checkServerIdentity, ...(ca !== undefined && trustOptions(ca)) };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get(url, options, resolve).on('error', reject);
    });
    if (response.statusCode !== 200) throw new Error(`expected HTTP status 200, got ${response.statusCode}`);
    let body = '';
    for await (const chunk of response.setEncoding('utf8') as AsyncIterable<string>) {
      body += chunk;
      if (body.length > maxResponseBytes) throw new Error(`the response has more than ${maxResponseBytes} bytes`);
    }
    return (JSON.parse(body) as { providers: Record<string, unknown>[] }).providers.map(toProvider);
  } catch (cause) {
    const problem = signal.aborted ? `no response within ${formatDuration(defaultTimeoutMs)}` : messageOf(cause);
    throw new Error(`GET ${url}: ${problem}`, { cause });
  }
}

/** The issuer and the client ID identify a login, so each must have only one spelling. */
function toProvider({ clientId, issuer, name, scope }: Record<string, unknown>): Provider {
  return { name: String(name), issuer: new URL(String(issuer)).href, clientId: String(clientId), scope: String(scope) };
}
