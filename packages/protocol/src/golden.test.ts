import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { fromJson, goldenFiles, goldenFolder, readGolden } from '../testing/golden.ts';
import { ClientMessage, MemberMessage } from './messages/message.ts';
import { KeyEvent } from './messages/watches.ts';
import { Operation, Result } from './operations/operation.ts';
import type { Schema } from './schema/schema.ts';
import { StatsQuery, StatsResult } from './stats.ts';

for (const [file, { encode, decode }] of Object.entries(goldenFiles)) {
  for (const { name, value, hex } of readGolden(file)) {
    test(`${file}: ${name} matches its golden bytes`, () => {
      assert.equal(Buffer.from(encode(fromJson(value))).toString('hex'), hex);
      assert.deepEqual(decode(new Uint8Array(Buffer.from(hex, 'hex'))), fromJson(value));
    });
  }
}

test('every golden file is tested', () => {
  assert.deepEqual(
    readdirSync(goldenFolder).toSorted(),
    Object.keys(goldenFiles)
      .map((name) => `${name}.json`)
      .toSorted(),
  );
});

test('every operation, result, event and message has golden bytes', () => {
  assert.deepEqual(findUncovered(Operation, 'operations'), []);
  assert.deepEqual(findUncovered(Result, 'results'), []);
  assert.deepEqual(findUncovered(ClientMessage, 'client-frames'), []);
  assert.deepEqual(findUncovered(MemberMessage, 'member-frames'), []);
  assert.deepEqual(findUncovered(KeyEvent, 'events'), []);
  assert.deepEqual(findUncovered(StatsQuery, 'stats-queries'), []);
  assert.deepEqual(findUncovered(StatsResult, 'stats-results'), []);
});

/** Returns the variants of a union that have no sample in the golden file. */
function findUncovered({ shape }: Schema, file: string): unknown[] {
  assert.ok(shape.kind === 'union');
  const covered = new Set(readGolden(file).flatMap(({ value }) => typesIn(value)));
  return shape.variants.map((variant) => variant.shape.tag?.name).filter((name) => !covered.has(name));
}

/** Returns the variant names in a sample, such as an operation, a frame of messages or a revision's events. */
function typesIn(sample: unknown): unknown[] {
  if (Array.isArray(sample)) return sample.flatMap(typesIn);
  const { about, events, type = about } = sample as Readonly<Record<'about' | 'events' | 'type', unknown>>;
  return type === undefined ? typesIn(events ?? []) : [type];
}
