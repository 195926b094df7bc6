import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { beginSignIn, finishSignIn, type Login, refreshLogin } from './sign-in.ts';

const issuer = 'https://sso.example';
const provider = { name: 'sso', issuer, clientId: 'conclave', scope: 'openid groups' };
const login = { provider, idToken: 'id', refreshToken: 'refresh', refreshScope: null, refreshAtMs: 0, expiresAtMs: 0 };

function serveTokens(t: TestContext, respond: (form: URLSearchParams) => Response): void {
  const discovery = { issuer, authorization_endpoint: `${issuer}/auth`, token_endpoint: `${issuer}/token` };
  t.mock.method(globalThis, 'fetch', async (url: string, { body }: RequestInit) =>
    url.endsWith('/token') ? respond(new URLSearchParams(body as URLSearchParams)) : Response.json(discovery),
  );
}

/** The code is the nonce, so that `issueTokens` needs no state. */
async function signIn(): Promise<Login> {
  const attempt = await beginSignIn(provider, 'https://conclave.example/');
  return finishSignIn(attempt, new URLSearchParams({ code: attempt.nonce, state: attempt.state }));
}

function issueTokens(form: URLSearchParams, fields: object): Response {
  const iat = Math.floor(Date.now() / 1_000);
  const claims = { iss: issuer, aud: 'conclave', sub: 'ann', iat, exp: iat + 3_600, nonce: form.get('code') };
  const parts = [{ alg: 'RS256' }, claims, 'signature'].map((part) =>
    Buffer.from(JSON.stringify(part)).toString('base64url'),
  );
  const tokens = { token_type: 'Bearer', access_token: 'opaque', refresh_token: 'refresh', id_token: parts.join('.') };
  return Response.json({ ...tokens, ...fields });
}

test('overlapping refreshes use the refresh token once, and a failed one can be tried again', async (t) => {
  let uses = 0;
  serveTokens(t, () => {
    uses++;
    return Response.json({ error: 'temporarily_unavailable' }, { status: 400 });
  });
  for (const expected of [1, 2]) {
    await Promise.all([1, 2].map(async () => assert.rejects(refreshLogin(login), /temporarily_unavailable/)));
    assert.equal(uses, expected);
  }
});

for (const [granted, named] of [
  [undefined, 'openid groups'],
  ['groups profile openid', 'openid groups'],
  ['openid', null],
] as const)
  test(`every refresh names the scopes ${named} if the provider has listed ${granted}`, async (t) => {
    const scopes: unknown[] = [];
    serveTokens(t, (form) => {
      if (form.has('refresh_token')) scopes.push(form.get('scope'));
      return issueTokens(form, { scope: granted });
    });
    await refreshLogin(await refreshLogin(await signIn()));
    assert.deepEqual(scopes, [named, named]);
  });

for (const [reason, respond] of Object.entries({
  invalid_grant: () => Response.json({ error: 'invalid_grant' }, { status: 403 }),
  invalid_request: () => Response.json({ error: 'invalid_request' }, { status: 400 }),
  'no ID token': (form: URLSearchParams) => issueTokens(form, { id_token: undefined }),
}))
  test(`a refresh that gets ${reason} is the last one, and the login says why`, async (t) => {
    serveTokens(t, respond);
    const { idToken, refreshToken, refusal = '' } = await refreshLogin(login);
    assert.deepEqual([idToken, refreshToken], ['id', null]);
    assert.match(refusal, new RegExp(reason));
  });

test('a provider that wants a client secret is explained, however it says so', async (t) => {
  const responses = [
    Response.json({ error: 'invalid_client' }, { status: 400 }),
    Response.json({ error: 'invalid_client' }, { status: 401, headers: { 'www-authenticate': 'Basic realm="sso"' } }),
    Response.json({ error: 'access_denied' }, { status: 401 }),
  ];
  serveTokens(t, () => responses.pop() as Response);
  while (responses.length > 0) await assert.rejects(signIn(), /must be a public one/);
});
