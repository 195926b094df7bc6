import assert from 'node:assert/strict';
import { test } from 'node:test';
import { refreshLogin } from './code-flow.ts';

test('overlapping refreshes use the refresh token once, and a failed one can be tried again', async (t) => {
  const issuer = 'https://sso.example';
  const provider = { name: 'sso', issuer, clientId: 'conclave', scope: 'openid' };
  const login = { provider, idToken: 'id', refreshToken: 'refresh', scope: 'openid', refreshAtMs: 0, expiresAtMs: 0 };
  let uses = 0;
  t.mock.method(globalThis, 'fetch', async (url: string, { body }: RequestInit) => {
    if (!url.endsWith('/token')) return Response.json({ issuer, token_endpoint: `${issuer}/token` });
    if (new URLSearchParams(body as URLSearchParams).get('scope') === 'openid') uses++;
    return Response.json({ error: 'temporarily_unavailable' }, { status: 400 });
  });
  for (const expected of [1, 2]) {
    await Promise.all([1, 2].map(async () => assert.rejects(refreshLogin(login), /temporarily_unavailable/)));
    assert.equal(uses, expected);
  }
});
