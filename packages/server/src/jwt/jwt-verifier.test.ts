import assert from 'node:assert/strict';
import { generateKeyPairSync, type KeyObject } from 'node:crypto';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { Issuer } from '@conclave/protocol';
import { SignJWT, UnsecuredJWT } from 'jose';
import { clientAdmission } from '../../testing/admission.ts';
import { JwtVerifier } from './jwt-verifier.ts';
import { parseKeySet } from './key-set.ts';

type KeyPair = Record<'publicKey' | 'privateKey', KeyObject>;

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
  subjectClaim: null,
  signInScope: null,
  rules: [],
};
const untrusted = { code: 'UNAUTHENTICATED', message: /not signed by a trusted issuer/ };

function keySet(pairs: Record<string, KeyPair>): string {
  const keys = Object.entries(pairs).map(([kid, { publicKey }]) => ({ ...publicKey.export({ format: 'jwk' }), kid }));
  return JSON.stringify({ keys });
}

async function sign(changes: object = {}, pair: KeyPair = first, header: object = {}): Promise<string> {
  return new SignJWT({ ...claims, ...changes }).setProtectedHeader({ alg: 'ES256', ...header }).sign(pair.privateKey);
}

function setUp() {
  const world = { nowMs: 0, fetches: 0, published: keySet({ first }) as string | Promise<string> | null };
  const { pools } = clientAdmission();
  const environment = {
    clock: { nowMs: () => world.nowMs, wallMs: () => 0 },
    log: { warn: () => {} },
    fetchKeySet: async () => {
      world.fetches++;
      return JSON.parse((await world.published) ?? assert.fail('the provider is down'));
    },
  };
  const verifier = new JwtVerifier(environment, () => pools);
  return {
    pools,
    world,
    verify: async (jwt: string | Promise<string>, issuers = [issuer], client = 'ana') =>
      verifier.verify(await jwt, issuers, client),
  };
}

test('all common asymmetric algorithms are accepted, and no others', async () => {
  const { verify, world } = setUp();
  const [rsa, edwards] = [generateKeyPairSync('rsa', { modulusLength: 2_048 }), generateKeyPairSync('ed25519')];
  const pairs = {
    ...Object.fromEntries(['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512'].map((alg) => [alg, rsa])),
    ES256: first,
    ES384: generateKeyPairSync('ec', { namedCurve: 'P-384' }),
    ES512: generateKeyPairSync('ec', { namedCurve: 'P-521' }),
    EdDSA: edwards,
    Ed25519: edwards,
  };
  world.published = keySet(pairs);
  for (const [alg, pair] of Object.entries(pairs)) {
    assert.deepEqual(await verify(sign({}, pair, { alg })), { issuer: 'idp', payload: JSON.stringify(claims) });
  }
  const keys = JSON.stringify({ keys: [{ ...rsa.publicKey.export({ format: 'jwk' }), alg: 'PS256' }] });
  await assert.rejects(verify(sign({}, rsa, { alg: 'RS256' }), [{ ...issuer, keys, keysUrl: null }]), untrusted);
  const publicKey = Buffer.from(rsa.publicKey.export({ type: 'spki', format: 'pem' }));
  const hmac = await new SignJWT(claims).setProtectedHeader({ alg: 'HS256' }).sign(publicKey);
  for (const jwt of [hmac, new UnsecuredJWT(claims).encode()]) {
    await assert.rejects(verify(jwt), { code: 'UNAUTHENTICATED', message: /algorithm must be/ });
  }
});

test('a wrong issuer, audience or key gets the same refusal, even with its own key in the header', async () => {
  const { verify } = setUp();
  await verify(sign({ aud: ['vault', 'conclave'] }));
  await verify(sign({ aud: undefined, client_id: 'conclave' }));
  for (const [jwt, reason] of [
    [sign({ iss: 'https://idp/' }), 'no issuer has the iss "https://idp/"'],
    [sign({ iss: 'x'.repeat(9_000) }), /^no issuer has the iss "x{255}…$/],
    [sign({ aud: 'vault', client_id: 'conclave' }), 'the aud is "vault", but issuer idp expects "conclave"'],
    [sign({ aud: undefined }), /aud is missing/],
    [sign({ aud: [] }), /aud is \[\]/],
    [sign({}, first, { kid: 'new' }), 'issuer idp has no ES256 key with the ID "new"'],
    [sign({}, second), 'no ES256 key of issuer idp signed it'],
  ] as const) {
    await assert.rejects(verify(jwt), { ...untrusted, reason });
  }
  await assert.rejects(verify(sign({}, second, { jwk: second.publicKey.export({ format: 'jwk' }) })), untrusted);
  for (const jwt of ['.', 'a.b.c', 'e30.bnVsbA.']) await assert.rejects(verify(jwt), { code: 'UNAUTHENTICATED' });
});

test('a JWT must be valid now and must expire within a day', async () => {
  const { verify } = setUp();
  await verify(sign({ nbf: 30, exp: 86_430 }));
  for (const [changes, message] of [
    [{ exp: 0 }, /expired 0 seconds/],
    [{ exp: -600 }, /expired 600 seconds before the member's time, 1970/],
    [{ exp: undefined }, /"exp"/],
    [{ nbf: 600 }, /"nbf" is 600 seconds after/],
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

test('a key that replaces another under the same ID, or without one, is fetched at a limited rate', async () => {
  for (const header of [{ kid: 'signing' }, {}]) {
    const { verify, world } = setUp();
    world.published = keySet({ signing: first });
    await verify(sign({}, first, header));
    world.published = keySet({ signing: second });
    await assert.rejects(verify(sign({}, second, header)), untrusted);
    world.nowMs = 5_000;
    await verify(sign({}, second, header));
    await assert.rejects(verify(sign({}, first, header)), untrusted);
    assert.equal(world.fetches, 2);
  }
});

test('unusable keys do not spoil a key set, and key IDs may be missing or repeated', async () => {
  const { verify, world } = setUp();
  const [jwk, other] = [first, second].map(({ publicKey }) => publicKey.export({ format: 'jwk' }));
  const unusable = [null, 7, { kty: 'AKP' }, { kty: 'oct', k: 'AA' }, { ...other, x: '' }];
  const notForJwts = [{ use: 'enc' }, { use: 'x509-svid' }, { alg: 'ECDH-ES' }, { key_ops: ['deriveKey'] }];
  const rest = [...unusable, ...notForJwts.map((fields) => ({ ...other, ...fields }))];
  const publish = (...keys: unknown[]): void => {
    world.nowMs += 600_000;
    world.published = JSON.stringify({ keys });
  };
  for (const keys of [
    [{ ...jwk, kid: 'a', use: 'jwt-svid', x5c: ['AA=='] }],
    [jwk],
    [{ ...jwk, kid: null, alg: null, use: null, d: null, key_ops: [] }],
    [...Array.from({ length: 10 }, () => ({ ...other, kid: 'a' })), { ...jwk, kid: 'a' }],
    [...Array.from({ length: 100 }, (_, i) => ({ ...other, kid: `${i}` })), { ...jwk, kid: 'a' }],
  ]) {
    publish(...rest, ...keys);
    await verify(sign({}, first, { kid: 'a', typ: 'at+jwt' }));
  }
  // A forged JWT must not cost a signature check for every key of a large set.
  publish(...Array.from({ length: 16 }, () => other), jwk);
  await assert.rejects(verify(sign()), untrusted);
  publish(...rest, second.privateKey.export({ format: 'jwk' }));
  for (const pair of [first, second]) await assert.rejects(verify(sign({}, pair)), { reason: /has no usable key/ });
});

test('a JWT that is slow to parse is refused, even if it is signed', async () => {
  const { verify } = setUp();
  const values = (length: number) => Array.from({ length }, () => ({}));
  await verify(sign({ groups: values(500) }));
  await assert.rejects(verify(sign({ groups: values(600) })), /at most 1024 values/);
  await assert.rejects(verify(sign({}, first, { extra: values(600) })), /at most 1024 values/);
});

test('a key with an overlong number is refused before it is imported', async () => {
  const jwk = generateKeyPairSync('rsa', { modulusLength: 2_048 }).publicKey.export({ format: 'jwk' });
  for (const name of ['n', 'e']) {
    const { problem } = await parseKeySet({ keys: [{ ...jwk, [name]: 'B'.repeat(2_000) }] });
    assert.match(problem ?? '', new RegExp(`the number "${name}" of a key has more than`));
  }
});

test('known keys outlast an outage of the provider and a change of the claim rules', async () => {
  const { verify, world } = setUp();
  await verify(sign());
  Object.assign(world, { nowMs: 86_400_000, published: null });
  await verify(sign(), [{ ...issuer, rules: [{ claims: { sub: 'api' }, roles: [] }] }]);
  await assert.rejects(verify(sign({}, second, { kid: 'second' })), { code: 'UNAVAILABLE', reason: /is down/ });
});

test('a slow fetch outlasts the clients that wait for it, and serves their retries', async ({ mock }) => {
  const { pools, verify, world } = setUp();
  const jwt = await sign();
  let respond = (_keys: string): void => {};
  world.published = new Promise((resolve) => {
    respond = resolve;
  });
  mock.timers.enable({ apis: ['setTimeout'] });
  const waiting = verify(jwt);
  await setImmediate();
  assert.equal(pools.jwts.used, 1, 'a JWT counts while it waits for keys');
  mock.timers.tick(3_000);
  await assert.rejects(waiting, { code: 'UNAVAILABLE', reason: /has not responded/ });
  world.nowMs = 6_000;
  await assert.rejects(verify(jwt), { code: 'UNAVAILABLE' });
  respond(keySet({ first }));
  await setImmediate();
  await verify(jwt);
  assert.equal(world.fetches, 1);
});

test('the key decides between issuers with the same iss, and replaced keys stop working at once', async () => {
  const { verify } = setUp();
  const replaced = { ...issuer, keys: keySet({ second }), keysUrl: null };
  assert.equal((await verify(sign({}, second), [issuer, { ...replaced, name: 'other' }])).issuer, 'other');
  await assert.rejects(verify(sign(), [replaced]), untrusted);
});

test('jwt-flood: another client overtakes a flood of forged JWTs, and only the flood is told to retry', async () => {
  const { pools, verify } = setUp();
  const [valid, forged] = [await sign(), await sign({}, second)];
  await verify(valid);
  const refusals = { UNAUTHENTICATED: 0, UNAVAILABLE: 0 };
  const count = ({ code }: { code: keyof typeof refusals }): number => refusals[code]++;
  const flood = Array.from({ length: pools.jwts.limits.total }, async () =>
    verify(forged, [issuer], 'eve').catch(count),
  );
  await verify(valid);
  const checkedFirst = refusals.UNAUTHENTICATED;
  await Promise.all(flood);
  assert.ok(checkedFirst < refusals.UNAUTHENTICATED / 2, `${checkedFirst} forged JWTs were checked first`);
  assert.notEqual(refusals.UNAVAILABLE, 0);
  await verify(valid, [issuer], 'eve');
  assert.deepEqual([pools.jwts.used, pools.signatures.used], [0, 0]);
});

test('a key ID that is an object is refused, and so is a key set with too many keys', async () => {
  const { verify, world } = setUp();
  await assert.rejects(verify(sign({}, first, { kid: [[], []] })), { message: /key ID must be a string/ });
  assert.equal(world.fetches, 0);
  world.published = keySet(Object.fromEntries(Array.from({ length: 257 }, (_, i) => [`key ${i}`, first])));
  await assert.rejects(verify(sign()), { reason: /the key set has 257 keys, the limit is 256/ });
});
