// Generates operations with extreme values in their fields. The values derive from the schemas and ignore every other
// rule, so that the cluster's own validation decides what gets stored.
import type { ClientMutation, RuleChange } from '@conclave/protocol';
import { Operation } from '@conclave/protocol/src/operations/operation.ts';
import type { Schema } from '@conclave/protocol/src/schema/schema.ts';
import * as fc from 'fast-check';

/** Clears the screen with a C0 and a C1 control sequence, and reverses the text that follows. */
export const terminalEscapes = '\u001b[2J\u009b2J\u202e';

export const texts: readonly string[] = [
  '',
  '__proto__',
  'constructor',
  '--help',
  '%',
  '\0',
  '"\\\n',
  '<img src=x>',
  terminalEscapes,
  `idp/${terminalEscapes}`,
  'idp/\u202e"\\',
  'ws://10.0.0.256:1',
  'ws://1.2.3.4.5:1',
  'ws://a.0x:1',
  'ws://xn--a:1',
  'ws://[:::]:1',
  'WS://127.0.0.1:1',
  'ws://[::ffff:127.0.0.1]:1/',
  'wss://-._.LOCALHOST.:443',
];

/** Returns every variation of `example` that has an extreme value in one field. */
function variationsOf({ shape }: Schema, example: unknown): readonly unknown[] {
  const fields = example as Readonly<Record<string, unknown>>;
  switch (shape.kind) {
    case 'refined':
      return variationsOf(shape.inner, example);
    case 'nullable':
      return example === null ? [] : [null, ...variationsOf(shape.inner, example)];
    case 'list': {
      const [item] = example as readonly unknown[];
      if (item === undefined) return [];
      const full = Array.from({ length: shape.max }, () => item);
      return [[], full, ...variationsOf(shape.inner, item).map((variation) => [variation])];
    }
    case 'union': {
      const variant = shape.variants.find(({ shape: { tag } }) => tag !== null && fields[tag.property] === tag.name);
      return variationsOf(variant as Schema, example);
    }
    case 'struct':
      return Object.entries(shape.fields).flatMap(([name, field]) =>
        variationsOf(field, fields[name]).map((variation) => ({ ...fields, [name]: variation })),
      );
    case 'boolean':
      return [true, false];
    case 'choice':
      return Object.keys(shape.numbers);
    case 'integer':
      // The limits of timers, of 32-bit fields, of four-digit years and of `Date`.
      return [shape.min, shape.max, 2 ** 31, 2 ** 32, 3e14, 864e13, 864e13 + 1].filter((value) => value <= shape.max);
    case 'string':
      return [...texts, ...['x', '\u001b'].map((character) => character.repeat(shape.maxBytes))];
    case 'bytes':
      return [
        ...texts.map((text) => Buffer.from(text)),
        ...[0x00, 0x78, 0xff].flatMap((byte) => [shape.min, shape.max].map((size) => Buffer.alloc(size, byte))),
      ];
    case 'record':
      return [{}, ...texts.map((text) => ({ [text]: text })), { x: 'x'.repeat(shape.maxBytes - 1) }];
  }
}

function rulesSet(change: RuleChange): ClientMutation {
  return { type: 'rulesSet', changes: [change], ifIndex: null };
}

/** Valid operations, one for each kind of stored record. They need the principal `app` and the issuer `idp`. */
function examples(serial: number): Readonly<Record<string, ClientMutation>> {
  const name = `n${serial}`;
  const bytes = Buffer.from(name);
  const hash = Buffer.from(name.padEnd(32));
  const [clientUrl, peerUrl] = [`wss://127.0.0.2:${serial + 1}`, `wss://127.0.0.3:${serial + 1}`];
  const lock = { type: 'lockAcquire', priority: 0, wait: false, lockDelayMs: 0, heldLocks: [] } as const;
  return {
    key: { type: 'put', key: bytes, value: bytes, lease: null, returnPrevious: false },
    lease: { type: 'leaseGrant', ttlMs: 9_000_000_000_000 },
    lock: { ...lock, claims: [{ mode: 'exclusive', name: { kind: 'lock', name: bytes } }], value: null },
    election: { ...lock, claims: [{ mode: 'exclusive', name: { kind: 'election', name: bytes } }], value: bytes },
    semaphore: {
      ...lock,
      claims: [{ mode: 'permits', name: { kind: 'semaphore', name: bytes }, limit: 1_000_000, count: 1 }],
      value: null,
    },
    // Names vary separately, because dialing dozens of absent members would starve the test on a busy machine.
    member: { type: 'memberAdd', name: null, clientUrl, peerUrl, joinSecretHash: hash, role: 'learner' },
    memberName: { type: 'memberUpdate', member: 2, name, clientUrl: null, peerUrl: null },
    role: rulesSet({
      type: 'roleSet',
      role: { name, grants: [{ permission: 'locks hold', range: { key: bytes, end: new Uint8Array(0) } }] },
    }),
    principal: rulesSet({ type: 'principalSet', principal: { name, roles: ['viewer'] } }),
    block: rulesSet({ type: 'blockSet', principal: `idp/${name}`, blocked: true }),
    token: rulesSet({ type: 'tokenAdd', id: name, principal: 'app', hash, note: name, expiresAtMs: 1 }),
    issuer: rulesSet({
      type: 'issuerSet',
      issuer: {
        name,
        issuer: `https://${name}`,
        audience: name,
        keys: null,
        keysUrl: 'https://127.0.0.1:1/keys',
        ca: null,
        bearerFile: '/token',
        subjectClaim: 'email',
        signInScope: null,
        rules: [{ claims: { sub: name }, roles: ['admin'] }],
      },
    }),
    prefixQuota: {
      type: 'quotaSet',
      prefixes: [{ prefix: bytes, resource: 'bytes', limit: 2 ** 30 }],
      principals: [],
      cluster: [],
    },
    principalQuota: {
      type: 'quotaSet',
      cluster: [],
      prefixes: [],
      principals: [{ principal: `idp/${name}`, resource: 'watches', limit: 1 }],
    },
    retention: {
      type: 'retentionSet',
      ageMs: 0,
      revisions: 0,
      bytes: 0,
      extendedPrefixes: [bytes],
      extendedAgeMs: 0,
      extendedChanges: 0,
    },
  };
}

/** Returns all extreme operations of each kind in random order, which decides what stays in small tables. */
export function extremeOperations(): Map<string, fc.Arbitrary<ClientMutation[]>> {
  const kinds = Object.entries(examples(0)).map(([kind, example]) => {
    // Each variation gets a name of its own, so that it does not replace an earlier one.
    const operations = variationsOf(Operation, example).map(
      (_, serial) => variationsOf(Operation, examples(serial)[kind])[serial] as ClientMutation,
    );
    return [kind, fc.shuffledSubarray(operations, { minLength: operations.length })] as const;
  });
  return new Map(kinds);
}
