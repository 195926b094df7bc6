import { isBytes } from '@conclave/formats';
import { limits } from './limits.ts';
import { record } from './schema/primitives.ts';
import type { Schema } from './schema/schema.ts';
import { tooLarge, wrongType } from './schema/violation.ts';

/** Labels that a client chooses for its session. The cluster does not verify them. */
export type SessionMetadata = Readonly<Record<string, string>>;

/** Each field adds encoding overhead. With hundreds of them, a page of sessions would not fit into a response. */
export const maxMetadataFields = 64;

export const metadataFields = record(limits.maxSessionMetadataBytes);

/** `SessionMetadata` that stays encoded in memory, because its client chooses how much an object would take. */
export const metadata: Schema<Uint8Array> = {
  shape: metadataFields.shape,
  write: (encoded, writer) => {
    if (!isBytes(encoded)) throw wrongType('the result of encodeMetadata', encoded);
    writer.encoded(encoded);
  },
  read: (reader) => {
    const { offset } = reader;
    const { size } = metadataFields.readEntries(reader);
    if (size > maxMetadataFields) throw tooLarge(size, 'fields', maxMetadataFields);
    return reader.since(offset);
  },
};

/** Returns the labels that identify a process, as in `web-1 42 billing/index.js`, or `null` if there are none. */
export function processName({ host, pid, program }: SessionMetadata = {}): string | null {
  return [host, pid, program].filter(Boolean).join(' ') || null;
}

/** Length at which the cluster cuts off a `processName`, which it repeats for every lock request that it lists. */
export const maxProcessCharacters = 120;
