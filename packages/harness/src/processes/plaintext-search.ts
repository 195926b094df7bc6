// Proves that secrets appear nowhere in files or captured text.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { findTableDamage } from '@conclave/storage/src/leveldb/table.ts';

/** A file, a directory with everything below it, or text such as logs and responses. */
export type Place = ({ readonly path: string } | { readonly texts: readonly string[] }) & {
  /** Text that the place must contain. It shows that the search looks at the right bytes, and could find a secret. */
  readonly control: string;
};

/** Half of a shorter text could appear by chance. */
const minLength = 16;

/** Fails if a place has a secret as text, Base64 or hex, or if it lacks its control. Members may be running. */
export async function assertNoPlaintext(
  secrets: readonly string[],
  places: Readonly<Record<string, Place>>,
): Promise<void> {
  for (const secret of secrets) assert.match(secret, new RegExp(`^[\\w-]{${minLength},}$`), 'use a long, plain secret');
  // LevelDB's log puts a header into a record at every 32 KiB, which leaves at least one half intact.
  const halves = secrets.flatMap((secret) => [secret.slice(0, secret.length / 2), secret.slice(secret.length / 2)]);
  for (const [name, place] of Object.entries(places)) {
    const contents = 'path' in place ? await readAll(place.path) : place.texts.map(named);
    const find = (text: string): string[] =>
      contents
        .filter(({ bytes }) => encodingsOf(text).some((form) => bytes.includes(form)))
        .map(({ source }) => source);
    assert.ok(find(place.control).length > 0, `${name}: the control "${place.control}" is missing`);
    for (const half of halves) assert.deepEqual(find(half), [], `${name}: found "${half}" in ${find(half).join(', ')}`);
  }
}

interface Content {
  readonly source: string;
  readonly bytes: Buffer;
}

function named(text: string): Content {
  return { source: JSON.stringify(text.slice(0, 200)), bytes: Buffer.from(text) };
}

/** Base64 has three forms, depending on the offset of the text. The ends also depend on its neighbors, so they go. */
function encodingsOf(text: string): string[] {
  const base64 = [0, 1, 2].map((skipped) => {
    const aligned = Buffer.from(text).subarray(skipped);
    return aligned.subarray(0, aligned.length - (aligned.length % 3)).toString('base64');
  });
  return [text, Buffer.from(text).toString('hex'), ...base64.filter((form) => form.length >= 8)];
}

/** Starts over if a file disappears, because a compaction has then moved its content to a file that may be unlisted. */
async function readAll(path: string, attemptsLeft = 10): Promise<Content[]> {
  let contents: Content[];
  try {
    const names = statSync(path).isDirectory() ? readdirSync(path, { recursive: true, encoding: 'utf8' }) : [''];
    const files = names.map((name) => join(path, name)).filter((file) => statSync(file).isFile());
    contents = files.map((source) => ({ source, bytes: readFileSync(source) }));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || attemptsLeft === 0) throw error;
    return readAll(path, attemptsLeft - 1);
  }
  // Members turn LevelDB's compression off. If that changed, a compressed block could hide a secret from this search.
  for (const { bytes, source } of contents.filter((content) => content.source.endsWith('.ldb')))
    assert.doesNotMatch((await findTableDamage(bytes)) ?? '', /compression/, `cannot search the compressed ${source}`);
  return contents;
}
