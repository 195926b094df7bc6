// A company's identity provider: npm's oidc-provider, with a sign-in page that asks only for a name.
import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { get as getPlain, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer, get as getSecure, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { conclaveScript } from '@conclave/harness/processes/conclave-program';
import type { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { issueCertificate } from '@conclave/server';
import OidcProvider, { type Configuration } from 'oidc-provider';
import type { Page } from 'playwright-core';

const people: Readonly<Record<string, object>> = {
  ann: { groups: ['developers'] },
  bo: { groups: ['developers', 'sre'] },
  guest: { groups: [] },
  mallory: { groups: ['sre'], email: 'bo@acme.example', email_verified: false },
};

const signInPage = `<!doctype html><title>Acme</title><link rel="icon" href="data:,">
<form><label>Name <input name="name"></label><button>Continue</button></form>`;
const signingKey = generateKeyPairSync('rsa', { modulusLength: 2_048 }).privateKey.export({ format: 'jwk' });

export interface ProviderSettings {
  readonly issuer: string;
  /** The CA of the server's certificate. */
  readonly ca: string;
  readonly redirectUris: string[];
}

export class IdentityProvider implements AsyncDisposable {
  readonly issuer: string;
  /** The lifetime of the next ID tokens. */
  idTokenSeconds = 3_600;
  /** While this is true, every request gets the status 503. */
  isDown = false;
  /** Like Keycloak, issues refresh tokens without `offline_access`. */
  alwaysIssuesRefreshTokens = false;
  /** By default, oidc-provider ignores `offline_access` without `prompt=consent`. Most others do not. */
  impliesConsent = false;
  /** Counts the sign-ins that have asked for `offline_access`. */
  offlineRequests = 0;
  /** The names of the people who have left the company. */
  readonly deactivated: Set<string> = new Set();
  readonly counts: { authorizations: number; refreshes: number } = { authorizations: 0, refreshes: 0 };
  readonly #ca: string;
  readonly #server: Server;
  readonly #provider: OidcProvider;

  /** Answers the requests of `server`. */
  constructor(server: Server, { ca, issuer, redirectUris }: ProviderSettings) {
    this.#ca = ca;
    this.#server = server;
    this.issuer = issuer;
    this.#provider = new OidcProvider(this.issuer, this.#configuration(redirectUris));
    this.#provider.on('refresh_token.consumed', () => this.counts.refreshes++);
    const handle = this.#provider.callback();
    server.on('request', (request: IncomingMessage, response: ServerResponse) => {
      if (request.url?.startsWith('/auth?') === true) this.counts.authorizations++;
      if (/^\/auth\?.*offline_access/.test(request.url ?? '')) {
        this.offlineRequests++;
        if (this.impliesConsent) request.url += '&prompt=consent';
      }
      if (this.isDown) response.writeHead(503).end();
      else if (request.url?.startsWith('/interaction/') === true) void this.#interact(request, response);
      else void handle(request, response);
    });
  }

  /** Starts the provider, and sets the cluster up as docs/operations/sign-in.md does. */
  static async start(cluster: SecureCluster, redirectUris: string[]): Promise<IdentityProvider> {
    const server = createServer(await issueCertificate(cluster.authority, ['127.0.0.1'], 1));
    await once(server.listen(0, '127.0.0.1').unref(), 'listening');
    const issuer = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const provider = new IdentityProvider(server, { issuer, ca: cluster.ca, redirectUris });
    const setup = `for role in editor reviewer; do
        conclave role set $role 'keys read,write config/' 'keys read,write conclave/release/config/' \\
          'keys read conclave/policy/config/' 'keys read conclave/instances/config/'
      done
      conclave issuer set acme --issuer ${provider.issuer} --keys-ca "$CONCLAVE_CA" --audience conclave \\
        --sign-in 'openid email groups offline_access' --subject-claim email \\
        --rule 'editor groups=developers' --rule 'reviewer groups=sre'`;
    await using script = conclaveScript(setup, { env: cluster.environment });
    assert.equal((await script.waitForExit(60_000)).code, 0, script.output());
    return provider;
  }

  #configuration(redirectUris: string[]): Configuration {
    const client = { client_id: 'conclave', grant_types: ['authorization_code', 'refresh_token'] };
    return {
      jwks: { keys: [signingKey] },
      cookies: { keys: ['secret'] },
      clients: [{ ...client, token_endpoint_auth_method: 'none', redirect_uris: redirectUris }],
      clientBasedCORS: (_context, origin) => redirectUris.includes(`${origin}/`),
      claims: { openid: ['sub'], email: ['email', 'email_verified'], groups: ['groups'] },
      // Otherwise only the UserInfo endpoint has these claims.
      conformIdTokenClaims: false,
      findAccount: (_context, name) => {
        const claims = { sub: name, email: `${name}@acme.example`, email_verified: true, ...people[name] };
        return this.deactivated.has(name) ? undefined : { accountId: name, claims: () => claims };
      },
      issueRefreshToken: (_context, _client, code) =>
        this.alwaysIssuesRefreshTokens || code.scopes.has('offline_access'),
      ttl: {
        ...Object.fromEntries(
          ['AccessToken', 'Grant', 'Interaction', 'RefreshToken', 'Session'].map((kind) => [kind, 3_600]),
        ),
        IdToken: () => this.idTokenSeconds,
      },
      features: { devInteractions: { enabled: false } },
    };
  }

  /** Asks for a name unless the browser has a session, and consents to everything. The name `nobody` cancels. */
  async #interact(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const provider = this.#provider;
    const { session } = await provider.interactionDetails(request, response);
    const accountId = session?.accountId ?? new URL(request.url ?? '', this.issuer).searchParams.get('name');
    if (accountId === null) return void response.writeHead(200, { 'content-type': 'text/html' }).end(signInPage);
    if (accountId === 'nobody')
      return provider.interactionFinished(request, response, { error: 'access_denied', error_description: 'canceled' });
    const grant = new provider.Grant({ accountId, clientId: 'conclave' });
    grant.addOIDCScope('openid email groups offline_access');
    await provider.interactionFinished(request, response, {
      login: { accountId },
      consent: { grantId: await grant.save() },
    });
  }

  /** Acts as a new browser in which `name` opens the URL and signs in. Returns the text of the last page. */
  async visit(start: string, name: string): Promise<string> {
    const cookies = new Map<string, string>();
    for (let url = new URL(start); ;) {
      if (url.pathname.startsWith('/interaction/')) url.search = `name=${name}`;
      const headers = { cookie: [...cookies.values()].join('; ') };
      const get = url.protocol === 'https:' ? getSecure : getPlain;
      const [response] = (await once(get(url, { ca: this.#ca, headers }), 'response')) as [IncomingMessage];
      for (const cookie of response.headers['set-cookie'] ?? [])
        cookies.set(cookie.replace(/=.*/, ''), cookie.replace(/;.*/, ''));
      const body = await text(response);
      if (response.headers.location === undefined) return body;
      url = new URL(response.headers.location, url);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close().closeAllConnections();
  }
}

/** Goes from the dashboard's sign-in page through the provider's. */
export async function signInAs(page: Page, name: string): Promise<void> {
  await page.getByRole('button', { name: 'Sign in with acme' }).click();
  await page.getByLabel('Name').fill(name);
  await page.getByRole('button', { name: 'Continue' }).click();
}
