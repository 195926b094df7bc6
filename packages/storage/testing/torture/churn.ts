// A random history of large values. It depends only on its seed, so that a test can compute any state of it.
import { createHash } from 'node:crypto';
import type { StateChange } from '../../src/storage.ts';

const changesPerStep = 64;
/** With this many, the survivors of some files are enough for a new file, and those of others go to LevelDB. */
const keyCount = 3_072;

/** The text that a value repeats, and its length. */
export type Recipe = readonly [text: string, bytes: number];

/** Returns the changes of one checkpoint. A key can appear twice, and some values are too small for a blob file. */
export function recipesOf(seed: string, step: number): [key: string, recipe: Recipe | null][] {
  return Array.from({ length: changesPerStep }, (_, i) => {
    const text = `${seed} ${step} ${i};`;
    const random = createHash('sha256').update(text).digest();
    const bytes = random[4]! < 32 ? random[5]! : random.readUInt16BE(2);
    return [`key ${random.readUInt16BE(0) % keyCount}`, random[6]! < 32 ? null : [text, bytes]];
  });
}

export function valueOf([text, bytes]: Recipe): Buffer {
  return Buffer.alloc(bytes, text);
}

export function changesOf(seed: string, step: number): StateChange[] {
  return recipesOf(seed, step).map(([key, recipe]) => ({
    key: Buffer.from(key),
    value: recipe && valueOf(recipe),
    isBulk: true,
  }));
}
