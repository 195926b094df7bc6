import assert from 'node:assert/strict';
import { generateKeyPairSync, type KeyPairKeyObjectResult } from 'node:crypto';
import { test } from 'node:test';
import type { Issuer } from '@conclave/protocol';
import { SignJWT, UnsecuredJWT } from 'jose';
import { JwtVerifier } from './jwt-verifier.ts';

const first = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const second = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const claims = { iss: 'https://idp', aud: 'conclave', sub: 'api', exp: 3_600 };
const issuer: Issuer = {
  name: 'idp',
  issuer: claims.iss,
  audience: claims.aud,
  keys: null,
  keysUrl: 'https://idp/keys',
  ca: null,
  bearerFile: null,
  rules: [],
};
const untrusted = { code: 'UNAUTHENTICATED', message: /not signed by a trusted issuer/ };

function keySet(pairs: Record<string, KeyPairKeyObjectResult>): string {
  const keys = Object.entries(pairs).map(([kid, { publicKey }]) => ({ ...publicKey.export({ format: 'jwk' }), kid }));
  return JSON.stringify({ keys });
}

async function sign(changes: object = {}, pair = first, header: object = {}): Promise<string> {
  return new SignJWT({ ...claims, ...changes }).setProtectedHeader({ alg: 'ES256', ...header }).sign(pair.privateKey);
}

function setUp() {
  const world = { nowMs: 0, fetches: 0, published: keySet({ first }) as string | null };
  const verifier = new JwtVerifier({
    clock: { nowMs: () => world.nowMs, wallMs: () => 0 },
    log: { warn: () => {} },
    fetchKeySet: async () => {
      world.fetches++;
      return world.published ?? assert.fail('the provider is down');
    },
  });
  return {
    world,
    verify: async (jwt: string | Promise<string>, issuers = [issuer], client = 'ana') =>
      verifier.verify(await jwt, issuers, client),
  };
}

test('the four algorithms are accepted, and no others', async () => {
  const { verify, world } = setUp();
  const [rsa, edwards] = [generateKeyPairSync('rsa', { modulusLength: 2_048 }), generateKeyPairSync('ed25519')];
  world.published = keySet({ first, second, rsa, edwards });
  for (const [alg, pair] of Object.entries({ RS256: rsa, PS256: rsa, ES256: second, EdDSA: edwards })) {
    assert.deepEqual(await verify(sign({}, pair, { alg })), { issuer: 'idp', claims });
  }
  const publicKey = Buffer.from(rsa.publicKey.export({ type: 'spki', format: 'pem' }));
  const hmac = await new SignJWT(claims).setProtectedHeader({ alg: 'HS256' }).sign(publicKey);
  for (const jwt of [hmac, new UnsecuredJWT(claims).encode(), await sign({}, rsa, { alg: 'RS512' })]) {
    await assert.rejects(verify(jwt), { code: 'UNAUTHENTICATED', message: /algorithm must be/ });
  }
});

test('a wrong issuer, audience or key gets the same refusal, even with its own key in the header', async () => {
  const { verify } = setUp();
  await verify(sign({ aud: ['vault', 'conclave'] }));
  for (const changes of [{ iss: 'https://idp/' }, { aud: 'conclave-test' }, { aud: undefined }, { aud: [] }]) {
    await assert.rejects(verify(sign(changes)), untrusted);
  }
  await assert.rejects(verify(sign({}, second, { jwk: second.publicKey.export({ format: 'jwk' }) })), untrusted);
  for (const jwt of ['.', 'a.b.c', 'e30.bnVsbA.']) await assert.rejects(verify(jwt), { code: 'UNAUTHENTICATED' });
});

test('a JWT needs a subject, must be valid now and must expire within a day', async () => {
  const { verify } = setUp();
  await verify(sign({ nbf: 30, exp: 86_430 }));
  for (const [changes, message] of [
    [{ exp: 0 }, /has expired/],
    [{ exp: -600 }, /has expired/],
    [{ exp: undefined }, /"exp"/],
    [{ sub: undefined }, /"sub"/],
    [{ nbf: 600 }, /"nbf"/],
    [{ exp: 90_000 }, /within 86400 seconds, got 90000/],
  ] as const) {
    await assert.rejects(verify(sign(changes)), { code: 'UNAUTHENTICATED', message });
  }
});

test('a new key is fetched on demand at a limited rate, and a withdrawn key stops working', async () => {
  const { verify, world } = setUp();
  const jwt = await sign({}, second, { kid: 'second' });
  await Promise.all(Array.from({ length: 20 }, async () => assert.rejects(verify(jwt), untrusted)));
  assert.equal(world.fetches, 1);
  Object.assign(world, { nowMs: 5_000, published: keySet({ first, second }) });
  await verify(jwt);
  Object.assign(world, { nowMs: 605_000, published: keySet({ first }) });
  await assert.rejects(verify(jwt), untrusted);
});

test('known keys outlast an outage of the provider and a change of the claim rules', async () => {
  const { verify, world } = setUp();
  await verify(sign());
  Object.assign(world, { nowMs: 86_400_000, published: null });
  await verify(sign(), [{ ...issuer, rules: [{ claims: { sub: 'api' }, roles: [] }] }]);
  await assert.rejects(verify(sign({}, second, { kid: 'second' })), { code: 'UNAVAILABLE' });
});

test('the key decides between issuers with the same iss, and replaced keys stop working at once', async () => {
  const { verify } = setUp();
  const replaced = { ...issuer, keys: keySet({ second }), keysUrl: null };
  assert.equal((await verify(sign({}, second), [issuer, { ...replaced, name: 'other' }])).issuer, 'other');
  await assert.rejects(verify(sign(), [replaced]), untrusted);
});

test('jwt-flood: another client overtakes a flood of forged JWTs, and only the flood is told to retry', async () => {
  const { verify } = setUp();
  const [valid, forged] = [await sign(), await sign({}, second)];
  await verify(valid);
  const refusals = { UNAUTHENTICATED: 0, UNAVAILABLE: 0 };
  const count = ({ code }: { code: keyof typeof refusals }): number => refusals[code]++;
  const flood = Array.from({ length: 1_100 }, async () => verify(forged, [issuer], 'eve').catch(count));
  await verify(valid);
  const checkedFirst = refusals.UNAUTHENTICATED;
  await Promise.all(flood);
  assert.ok(checkedFirst < refusals.UNAUTHENTICATED / 2, `${checkedFirst} forged JWTs were checked first`);
  assert.notEqual(refusals.UNAVAILABLE, 0);
  await verify(valid, [issuer], 'eve');
});
