import { defineTable, type Table } from '../checkpoint/table.ts';
import { bytes, converted, flow, latin1, list, nullable, struct, text, uint } from '../encoding/fields.ts';
import { checkIntact } from '../errors.ts';
import { attachToLease } from '../keys/write.ts';
import type { State } from '../state.ts';
import { cachedResponse } from './cached-response.ts';
import { addResponse } from './deduplication.ts';
import { isSession, Lease, Session } from './lease.ts';
import { addLease } from './operations.ts';

const session = converted(
  struct({ secretHash: bytes, metadata: latin1, epoch: uint, acknowledgedBelow: uint, putRevisions: list(uint) }),
  (stored: Session) => stored,
  (row) => {
    const loaded = new Session(row.secretHash, row.metadata, row.acknowledgedBelow, row.epoch);
    for (const [offset, revision] of row.putRevisions.entries()) {
      if (revision > 0) loaded.responses.set(row.acknowledgedBelow + offset, revision);
    }
    return loaded;
  },
);

export const leasesTable: Table<State> = defineTable({
  name: 'leases',
  prefix: 0x02,
  fields: struct({
    id: uint,
    ttlMs: uint,
    remainingMs: nullable(uint),
    flow,
    owner: nullable(text),
    session: nullable(session),
  }),
  key: ({ id }) => [id],
  load: (state, row) => addLease(state, new Lease(row)),
  restore: (state) => {
    const { timeline } = state.keys;
    for (let position = timeline.start; position < timeline.end; position++) {
      const version = timeline.at(position);
      if (state.keys.isLatest(version)) attachToLease(state, version);
    }
  },
});

export const responsesTable: Table<State> = defineTable({
  name: 'responses',
  prefix: 0x06,
  fields: struct({ session: uint, sequence: uint, bytes: uint, cached: cachedResponse }),
  key: (row) => [row.session, row.sequence],
  load: (state, row) => {
    const lease = state.leases.get(row.session);
    checkIntact(isSession(lease), 'the session of a cached response is missing');
    return addResponse(state, lease, row.sequence, row);
  },
});
