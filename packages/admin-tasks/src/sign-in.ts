// OpenID Connect's authorization code flow with PKCE, for a public client. See docs/decisions/sign-in.md.
import * as oauth from 'oauth4webapi';

/** An identity provider, as `GET /v1/sign-in` lists it. */
export interface Provider {
  /** The name of the issuer in the access rules. */
  readonly name: string;
  readonly issuer: string;
  readonly clientId: string;
  readonly scope: string;
}

/** A sign-in that waits for the provider's redirect. It is plain JSON, and must stay secret. */
export interface Attempt {
  /** The page of the provider to which to send the user. */
  readonly url: string;
  readonly provider: Provider;
  readonly redirectUri: string;
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
}

/** The tokens of a person who has signed in. The times are Unix milliseconds by this machine's clock. */
export interface Login {
  readonly provider: Provider;
  /** The credentials to present to the cluster. An access token would not do, because it can be opaque. */
  readonly idToken: string;
  /** `null` if the login ends when its ID token expires. */
  readonly refreshToken: string | null;
  /** The scopes that a refresh names, or `null` if it leaves them to the provider. */
  readonly refreshScope: string | null;
  /** Why the provider has stopped refreshing this login, if it has. */
  readonly refusal?: string;
  readonly refreshAtMs: number;
  readonly expiresAtMs: number;
}

/** Time for all requests of one step. The SDK gives a `credentials` function 10 seconds. */
const timeoutMs = 8_000;
/** The share of an ID token's lifetime after which it is refreshed. The SDK asks for a new token after half. */
const refreshShare = 0.4;
/** Members decide whether a token has expired, so a wrong clock on this machine need not prevent a sign-in. */
const clockToleranceSeconds = 86_400;

/** Starts a sign-in. `prompt` is the OpenID Connect parameter of that name. */
export async function beginSignIn(provider: Provider, redirectUri: string, prompt?: 'consent'): Promise<Attempt> {
  return withServer(provider, async ({ authorization_endpoint: endpoint = '' }) => {
    // A browser would run a `javascript:` URL, and a desktop would open a `file:` URL.
    if (!endpoint.startsWith('https://'))
      throw new Error(`its authorization endpoint must be an https:// URL, got ${JSON.stringify(endpoint)}`);
    const [state, nonce] = [oauth.generateRandomState(), oauth.generateRandomNonce()];
    const verifier = oauth.generateRandomCodeVerifier();
    const parameters = {
      response_type: 'code',
      client_id: provider.clientId,
      redirect_uri: redirectUri,
      scope: provider.scope,
      state,
      nonce,
      code_challenge: await oauth.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
      ...(prompt && { prompt }),
    };
    const url = new URL(endpoint);
    for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
    return { url: url.href, provider, redirectUri, state, nonce, verifier };
  });
}

/** Completes a sign-in with the query of the provider's redirect. */
export async function finishSignIn(attempt: Attempt, query: URLSearchParams): Promise<Login> {
  const { nonce, provider, redirectUri, state, verifier } = attempt;
  return withServer(provider, async (server, client, options) => {
    const code = oauth.validateAuthResponse(server, client, query, state);
    const grant = [code, redirectUri, verifier] as const;
    const response = await oauth.authorizationCodeGrantRequest(server, client, oauth.None(), ...grant, options);
    const tokens = await oauth.processAuthorizationCodeResponse(server, client, response, { expectedNonce: nonce });
    // The response has an ID token, because oauth4webapi requires one when it checks a nonce.
    return toLogin(provider, tokens, null) as Login;
  });
}

/** Errors for a refresh token that will never work again. Dex and LemonLDAP::NG send the second one. */
const finalErrors = new Set(['invalid_grant', 'invalid_request']);
const refreshes = new WeakMap<Login, Promise<Login>>();

/**
 * Returns the login with a new ID token, or without its refresh token if the provider will issue no more. Rejects if a
 * later attempt may succeed. Providers end a login whose refresh token is used twice, so overlapping calls share a
 * request. They overlap when a machine wakes up, and the client's timer fires while a member refuses the expired token.
 */
export async function refreshLogin(login: Login): Promise<Login> {
  const refresh = refreshes.get(login) ?? requestRefresh(login).finally(() => refreshes.delete(login));
  refreshes.set(login, refresh);
  return refresh;
}

async function requestRefresh(login: Login): Promise<Login> {
  const { provider, refreshScope: scope, refreshToken } = login;
  if (refreshToken === null) return login;
  const end = (refusal: string): Login => ({ ...login, refreshToken: null, refusal });
  return withServer(provider, async (server, client, options) => {
    const request = { ...options, additionalParameters: scope === null ? {} : { scope } };
    const response = await oauth.refreshTokenGrantRequest(server, client, oauth.None(), refreshToken, request);
    try {
      const tokens = await oauth.processRefreshTokenResponse(server, client, response);
      return toLogin(provider, tokens, login) ?? end('its response has no ID token');
    } catch (error) {
      if (error instanceof oauth.ResponseBodyError && finalErrors.has(error.error)) return end(describe(error));
      throw error;
    }
  });
}

/** Returns `null` without an ID token. A provider that does not rotate refresh tokens may leave it out. */
function toLogin(provider: Provider, tokens: oauth.TokenEndpointResponse, previous: Login | null): Login | null {
  const { id_token: idToken, refresh_token: refreshToken = previous?.refreshToken ?? null } = tokens;
  const claims = oauth.getValidatedIdTokenClaims(tokens);
  if (idToken === undefined || claims === undefined) return null;
  const nowMs = Date.now();
  const lifetimeMs = (claims.exp - claims.iat) * 1_000;
  return {
    provider,
    idToken,
    refreshToken,
    refreshScope: previous === null ? chooseRefreshScope(provider, tokens) : previous.refreshScope,
    refreshAtMs: nowMs + lifetimeMs * refreshShare,
    expiresAtMs: nowMs + lifetimeMs,
  };
}

/**
 * Okta returns a new ID token only if a refresh names its scopes. But a provider may refuse a scope that it has not
 * listed as granted, and Keycloak drops the claims of one that is left out. So a refresh names all scopes or none.
 */
function chooseRefreshScope(
  { scope }: Provider,
  { scope: granted = scope }: oauth.TokenEndpointResponse,
): string | null {
  return scope.split(' ').every((name) => granted.split(' ').includes(name)) ? scope : null;
}

/** Asks the issuer for its endpoints. A cluster that could name them could have the code sent to itself. */
async function withServer<Result>(
  provider: Provider,
  step: (server: oauth.AuthorizationServer, client: oauth.Client, options: { signal: AbortSignal }) => Promise<Result>,
): Promise<Result> {
  const options = { signal: AbortSignal.timeout(timeoutMs) };
  try {
    const issuer = new URL(provider.issuer);
    const server = await oauth.processDiscoveryResponse(issuer, await oauth.discoveryRequest(issuer, options));
    return await step(server, { client_id: provider.clientId, [oauth.clockTolerance]: clockToleranceSeconds }, options);
  } catch (cause) {
    const problem = options.signal.aborted ? `no response within ${timeoutMs} ms` : describe(cause as Error);
    throw new Error(`cannot sign in with ${provider.name} at ${provider.issuer}: ${problem}`, { cause });
  }
}

function describe(error: Error): string {
  const publicClient = 'The client must be a public one, without a secret';
  if (error instanceof oauth.WWWAuthenticateChallengeError) return `the provider asks for credentials. ${publicClient}`;
  if (error instanceof oauth.AuthorizationResponseError || error instanceof oauth.ResponseBodyError) {
    // Auth0 and Keycloak have other codes for a missing secret.
    const isClientRefused = error.error === 'invalid_client' || ('status' in error && error.status === 401);
    const advice = isClientRefused ? `. ${publicClient}` : '';
    return `${error.error_description ?? 'the provider refused'} (${error.error})${advice}`;
  }
  if (error.cause instanceof Response) return `${error.cause.url} returned HTTP status ${error.cause.status}`;
  if (!(error instanceof TypeError)) return error.message;
  // Node.js gives the reason why `fetch` failed. Browsers hide it, and often it is CORS.
  if (error.cause instanceof Error) return error.cause.message || error.message;
  return `${error.message}. Is the provider reachable, and does it allow requests from this origin?`;
}
