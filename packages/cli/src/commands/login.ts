import type { Provider } from '@conclave/admin-tasks/sign-in';
import { ConclaveError, connect } from '@conclave/client';
import { type AccessInfo, whoami } from '@conclave/client/admin';
import { defaultEndpoints, isConfidential, messageOf } from '@conclave/formats';
import { endpointFlags, parseCaFile, parseEndpoints, type Target } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { integer, toggle, withDefault } from '../command-line/flag.ts';
import { confirm, yes } from '../confirm.ts';
import { AccessDenied, NegativeResult, UsageError } from '../exit.ts';
import { json, printError, quoteForShell, report, warnOnce } from '../output.ts';
import { covers, readLogins, type SavedLogin, updateLogins } from '../saved-logins.ts';
import { signInWithBrowser } from './login/browser.ts';
import { chooseProvider } from './login/providers.ts';

export const login: Command = command({
  summary: "Sign in with the cluster's identity provider, in a browser.",
  details: [
    'Later commands for the same endpoints use this login, unless they are given a token.',
    'ISSUER chooses among several providers. See docs/operations/sign-in.md.',
  ],
  json: '{principal,roles,endpoints}',
  arguments: ['[ISSUER]'],
  flags: {
    callbackPort: withDefault(integer('N', 'port of the redirect URI on 127.0.0.1', 1, 65_535), 7399),
    noBrowser: toggle('only print the URL to open'),
    yes,
    endpoints: { ...endpointFlags.endpoints, defaultHelp: '$CONCLAVE_ENDPOINTS' },
    ca: endpointFlags.ca,
    json,
  },
  async run(flags, name) {
    const endpoints = parseEndpoints(flags.endpoints) ?? defaultEndpoints(true);
    const exposed = endpoints.find((url) => !isConfidential(url));
    if (exposed !== undefined) throw new UsageError(`signing in needs wss:// or loopback endpoints, got ${exposed}`);
    const caFile = flags.ca ?? (process.env['CONCLAVE_CA'] || undefined);
    const ca = caFile === undefined ? undefined : parseCaFile(flags.ca === undefined ? '$CONCLAVE_CA' : '--ca', caFile);
    const provider = await chooseProvider(endpoints, ca, name);
    const trusted = await confirmCluster(provider, endpoints, flags.yes);
    const tokens = await signInWithBrowser(provider, flags);
    const { principal, roles } = await identify({ endpoints, ca, credentials: tokens.idToken });
    await updateLogins(async (saved) => [...without(saved, endpoints), { ...tokens, endpoints: trusted }]);
    report(
      flags,
      { principal, roles, endpoints: trusted },
      `signed in as ${principal}, with the roles ${roles.join(', ')}`,
    );
    if (tokens.refreshToken === null)
      warnOnce(
        `${provider.name} issued no refresh token, so this login ends at ${new Date(tokens.expiresAtMs).toISOString()}`,
      );
    for (const variable of ['CONCLAVE_TOKEN', 'CONCLAVE_TOKEN_FILE'])
      if (process.env[variable]) warnOnce(`commands ignore this login while $${variable} is set`);
  },
});

export const logout: Command = command({
  summary: 'Delete the tokens that `login` has saved for the endpoints.',
  details: [
    'It does not end your session at the identity provider. Exits with 1 if only other endpoints have a login.',
  ],
  json: '{deleted}',
  flags: { endpoints: endpointFlags.endpoints, json },
  async run(flags) {
    const endpoints = parseEndpoints(flags.endpoints) ?? defaultEndpoints(false);
    const saved = await readLogins();
    const deleted = without(saved, endpoints).length < saved.length;
    if (deleted) await updateLogins(async (latest) => without(latest, endpoints));
    // Without the right endpoints, the user would stay signed in and not know it.
    if (!deleted && saved.length > 0) {
      const others = saved.map((other) => `--endpoints ${quoteForShell(other.endpoints.join())}`).join(' or ');
      throw new NegativeResult(`no login is saved for ${endpoints.join()}. To delete another, pass ${others}`);
    }
    report(flags, { deleted }, `${deleted ? 'signed out of' : 'no login is saved for'} ${endpoints.join()}`);
  },
});

async function identify(target: Target): Promise<AccessInfo> {
  await using client = await connect({ ...target, namespace: '', identity: 'idempotency-key' }).catch(
    (error: unknown) => {
      if (!ConclaveError.is(error, 'UNAUTHENTICATED')) throw error;
      throw new AccessDenied(`you have signed in, but the cluster refused you: ${messageOf(error.cause ?? error)}`);
    },
  );
  return await whoami(client);
}

function without(logins: readonly SavedLogin[], endpoints: readonly string[]): SavedLogin[] {
  return logins.filter((saved) => !endpoints.some((endpoint) => covers(saved, endpoint)));
}

/**
 * Returns the endpoints that may receive the provider's tokens. Any cluster can advertise the client ID of another, and
 * could then use the ID token there.
 */
async function confirmCluster(
  { clientId, issuer }: Provider,
  endpoints: readonly string[],
  isConfirmed: boolean,
): Promise<readonly string[]> {
  const known = (await readLogins()).find(
    ({ provider }) => provider.issuer === issuer && provider.clientId === clientId,
  );
  if (known === undefined) {
    printError(`${endpoints.join()} asks you to sign in at ${issuer}, for the client ${clientId}.`);
    if (isConfirmed || (await confirm('It can then act as you wherever that client is accepted. Continue?')))
      return endpoints;
    throw new UsageError('not confirmed, so nothing changed: answer yes or pass --yes');
  }
  const stranger = endpoints.find((endpoint) => !covers(known, endpoint));
  if (stranger === undefined) return known.endpoints;
  const former = known.endpoints.join();
  throw new AccessDenied(
    `${stranger} asks for the client ${clientId}, which you use for ${former}. ` +
      `If you are sure that it is the same cluster, run \`conclave logout --endpoints ${quoteForShell(former)}\` first`,
  );
}
