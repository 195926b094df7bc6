// Golden files pair values with their encodings. They catch accidental wire changes and serve as test vectors for
// clients in other languages. In the files, `{"$hex": "6b"}` and `{"$utf8": "k"}` represent bytes, and
// `{"$metadata": {…}}` the encoded labels of a session.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  decodeEntries,
  decodeEntryPayload,
  decodeEvents,
  decodeOperation,
  decodeResult,
  encodeEntries,
  encodeEntryPayload,
  encodeEvents,
  encodeMetadata,
  encodeOperation,
  encodeResult,
} from '../src/codec.ts';
import type { EntryPayload } from '../src/command.ts';
import { decodeMemberFrame, encodeClientFrame, encodeMemberFrame } from '../src/frame.ts';
import type { ClientMessage, MemberMessage } from '../src/messages/message.ts';
import type { RevisionEvents } from '../src/messages/watches.ts';
import type { KeyValue } from '../src/operations/keys.ts';
import type { Operation, Result } from '../src/operations/operation.ts';
import type { StatsQuery, StatsResult, StatsUpdate } from '../src/stats.ts';
import {
  decodeStatsQuery,
  decodeStatsResult,
  decodeStatsUpdate,
  encodeStatsQuery,
  encodeStatsResult,
  encodeStatsUpdate,
} from '../src/stats-codec.ts';
import { decodeClientFrame } from './frames.ts';

export interface Sample {
  readonly name: string;
  readonly value: unknown;
  readonly hex: string;
}

interface GoldenFile {
  readonly encode: (value: unknown) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => unknown;
}

export const goldenFolder: string = join(import.meta.dirname, '../golden/v1');

export const goldenFiles: Readonly<Record<string, GoldenFile>> = {
  operations: { encode: (value) => encodeOperation(value as Operation), decode: decodeOperation },
  results: { encode: (value) => encodeResult(value as Result), decode: decodeResult },
  events: { encode: (value) => encodeEvents(value as RevisionEvents), decode: decodeEvents },
  entries: { encode: (value) => encodeEntries(value as KeyValue[]), decode: decodeEntries },
  commands: { encode: (value) => encodeEntryPayload(value as EntryPayload), decode: decodeEntryPayload },
  'stats-queries': { encode: (value) => encodeStatsQuery(value as StatsQuery), decode: decodeStatsQuery },
  'stats-results': { encode: (value) => encodeStatsResult(value as StatsResult), decode: decodeStatsResult },
  'stats-updates': { encode: (value) => encodeStatsUpdate(value as StatsUpdate), decode: decodeStatsUpdate },
  'client-frames': { encode: (value) => encodeClientFrame(value as ClientMessage[]), decode: decodeClientFrame },
  'member-frames': { encode: (value) => encodeMemberFrame(value as MemberMessage[]), decode: decodeMemberFrame },
};

export function readGolden(name: string): Sample[] {
  return JSON.parse(readFileSync(join(goldenFolder, `${name}.json`), 'utf8')) as Sample[];
}

export function fromJson(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(fromJson);
  if (value === null || typeof value !== 'object') return value;
  if ('$hex' in value) return Uint8Array.fromHex(value.$hex as string);
  if ('$metadata' in value) return encodeMetadata(value.$metadata as Record<string, string>);
  if ('$utf8' in value) return new Uint8Array(Buffer.from(value.$utf8 as string));
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, fromJson(inner)]));
}
