// Generators of valid values for property tests, derived from the schemas. Only schemas with a custom validation rule
// need handwritten generators.
import * as fc from 'fast-check';
import { encodeMetadata } from '../src/codec.ts';
import { EntryPayload } from '../src/command.ts';
import { ClientMessage, MemberMessage } from '../src/messages/message.ts';
import { RevisionEvents } from '../src/messages/watches.ts';
import { MemberUrl } from '../src/operations/addresses.ts';
import { Delete, Key, KeyRange, Put } from '../src/operations/keys.ts';
import { LockAcquire, LockAcquireResult, type LockClaim, LockConvert, Proclaim } from '../src/operations/locks.ts';
import { Operation, Result } from '../src/operations/operation.ts';
import { Txn, type TxnOperation } from '../src/operations/txn.ts';
import type { Schema, Shape } from '../src/schema/schema.ts';
import { metadata, metadataFields } from '../src/session-metadata.ts';

/**
 * Generators for the schemas that have a rule. They do not call the rule, so a rule that is too strict fails a test.
 */
const constrained = new Map<Schema | undefined, fc.Arbitrary<unknown>>();

export function valuesOf<T>(schema: Schema<T>): fc.Arbitrary<T> {
  return (constrained.get(schema) ?? fromShape(schema.shape)) as fc.Arbitrary<T>;
}

function fromShape(shape: Shape): fc.Arbitrary<unknown> {
  switch (shape.kind) {
    case 'boolean':
      return fc.boolean();
    case 'integer':
      return integers(shape.min, shape.max);
    case 'bytes': {
      const short = bin(shape.min, Math.min(shape.max, 40));
      // Lengths around 255 cover both MessagePack formats, bin 8 and bin 16.
      return shape.max < 300 ? short : fc.oneof({ arbitrary: short, weight: 4 }, bin(250, 300));
    }
    case 'string':
      return unicode(Math.floor(shape.maxBytes / 4));
    case 'record': {
      const values = shape.allowsIntegers ? fc.oneof(unicode(12), integers(0)) : unicode(12);
      return fc.dictionary<string, unknown>(unicode(12), values, { maxKeys: 5, noNullPrototype: true });
    }
    case 'choice':
      return fc.constantFrom(...Object.keys(shape.numbers));
    case 'nullable':
      return fc.option(valuesOf(shape.inner));
    case 'refined':
      throw new Error(`no generator for the rule "${shape.rule}"`);
    case 'list':
      return fc.array(valuesOf(shape.inner), { maxLength: 4 });
    case 'union':
      return fc.oneof(...shape.variants.map(valuesOf));
    case 'struct': {
      const fields = Object.entries(shape.fields).map(([name, field]) => [name, valuesOf(field)] as const);
      if (shape.tag !== null) fields.push([shape.tag.property, fc.constant(shape.tag.name)]);
      return fc.record(Object.fromEntries(fields), { noNullPrototype: true });
    }
  }
}

/** Favors small values and the boundaries between MessagePack widths. */
function integers(min: number, max = Number.MAX_SAFE_INTEGER): fc.Arbitrary<number> {
  const edges = [0xffff, 0x1_0000, 0xffff_ffff, 0x1_0000_0000, max].filter((edge) => edge >= min && edge <= max);
  return fc.oneof(
    fc.integer({ min, max: Math.min(max, min + 300) }),
    fc.constantFrom(...edges),
    fc.integer({ min, max }),
  );
}

export function bin(minLength: number, maxLength: number): fc.Arbitrary<Uint8Array> {
  // Copied, because deepEqual distinguishes fast-check's arrays from plain ones.
  return fc.uint8Array({ minLength, maxLength }).map((bytes) => new Uint8Array(bytes));
}

export function unicode(maxLength: number): fc.Arbitrary<string> {
  return fc.string({ unit: 'binary', maxLength }).filter((text) => !text.startsWith('\ufeff'));
}

/** Registers a function that turns any combination of valid fields into a value that satisfies the rule. */
function constrain<T>(schema: Schema<T>, repair: (value: T) => T): void {
  constrained.set(schema, valuesOf(schema).map(repair));
}

function distinct<T>(values: readonly T[], keyOf: (value: T) => string): T[] {
  return [...new Map(values.map((value) => [keyOf(value), value])).values()];
}

function repairBranch(branch: readonly TxnOperation[]): TxnOperation[] {
  const reads = branch.filter((step) => step.type === 'range').map((read) => ({ ...read, revision: null }));
  const deletion = branch.find((step) => step.type === 'delete');
  if (deletion !== undefined) return [...reads, deletion];
  const puts = branch.filter((step) => step.type === 'put');
  return [...distinct(puts, ({ key }) => key.join()), ...reads];
}

function repairClaim(claim: LockClaim): LockClaim {
  if (claim.mode !== 'permits') return { ...claim, name: { ...claim.name, kind: 'lock' } };
  return { ...claim, name: { ...claim.name, kind: 'semaphore' }, count: Math.min(claim.count, claim.limit) };
}

constrain(KeyRange, ({ end, key }) => ({ key: end === null && key.length === 0 ? Uint8Array.of(1) : key, end }));
constrained.set(metadata, valuesOf(metadataFields).map(encodeMetadata));
constrained.set(MemberUrl, fc.constantFrom('ws://127.0.0.1:7401', 'wss://m-1.example.org:443/', 'ws://[::1]:65535'));
constrained.set(
  Put.shape.fields['key'],
  valuesOf(Key).filter((key) => key[0] !== 0),
);
constrained.set(
  Delete.shape.fields['range'],
  valuesOf(KeyRange).filter(({ key }) => key[0] !== 0),
);
constrained.set(
  Proclaim.shape.fields['name'],
  bin(1, 40).map((name) => ({ kind: 'election', name })),
);
constrained.set(
  LockAcquireResult,
  valuesOf(LockAcquireResult).map(({ request, ...rest }) => ({ ...rest, ...request })),
);
constrain<Txn>(Txn, (txn) => ({ ...txn, then: repairBranch(txn.then), else: repairBranch(txn.else) }));
constrain<LockAcquire>(LockAcquire, (acquire) => {
  const heldLocks = acquire.wait ? [...new Set(acquire.heldLocks)] : [];
  const claims = distinct(acquire.claims.map(repairClaim), ({ name }) => name.name.join());
  if (claims.length > 0) return { ...acquire, heldLocks, claims, value: null };
  const campaign: LockClaim = { mode: 'exclusive', name: { kind: 'election', name: Uint8Array.of(1) } };
  return { ...acquire, heldLocks, claims: [campaign], value: acquire.value ?? new Uint8Array(0) };
});
constrain<LockConvert>(LockConvert, (convert) => {
  const wait = convert.wait && convert.mode === 'exclusive';
  const others = [...new Set(convert.heldLocks)].filter((sequence) => sequence !== convert.sequence);
  return { ...convert, wait, heldLocks: wait ? others : [] };
});

export const id = integers(1);
export const revision = integers(0);
export const operation = valuesOf(Operation);
export const result = valuesOf(Result);
export const events = valuesOf(RevisionEvents);
export const entryPayload = valuesOf(EntryPayload).filter(({ commands }) => commands.length > 0);
export const clientMessage = valuesOf(ClientMessage);
export const memberMessage = valuesOf(MemberMessage);
