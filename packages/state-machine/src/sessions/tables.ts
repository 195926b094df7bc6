import { bytes, latin1, list, nullable, struct, text, uint } from '@conclave/formats/fields';
import { defineTable, type Table } from '../checkpoint/table.ts';
import { flow } from '../encoding/record.ts';
import { checkIntact } from '../errors.ts';
import { attachToLease } from '../keys/write.ts';
import type { State } from '../state.ts';
import { cachedResponse } from './cached-response.ts';
import { addResponse, addToRing } from './deduplication.ts';
import { isSession, Lease } from './lease.ts';
import { addLease } from './operations.ts';

const session = struct(
  { secretHash: bytes, metadata: latin1, epoch: uint, cutOff: nullable(text), revoked: nullable(list(uint)) },
  ['revoked'],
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
    const { byRevision } = state.keys;
    for (let position = byRevision.start; position < byRevision.end; position++) {
      const version = byRevision.at(position);
      if (state.keys.isLatest(version)) attachToLease(state, version);
    }
  },
});

export const ringsTable: Table<State> = defineTable({
  name: 'rings',
  prefix: 0x06,
  fields: struct({ session: uint, start: uint, putRevisions: list(uint) }),
  key: (row) => [row.session],
  load: (state, { putRevisions, session: id, start }) => {
    const lease = state.leases.get(id);
    checkIntact(isSession(lease), 'the session of a response ring is missing');
    lease.session.responses.advance(start, () => {});
    for (const [offset, revision] of putRevisions.entries()) {
      if (revision > 0) addToRing(state, lease, start + offset, revision);
    }
    return lease.session.responses;
  },
});

export const responsesTable: Table<State> = defineTable({
  name: 'responses',
  prefix: 0x10,
  fields: struct({ session: uint, sequence: uint, bytes: uint, cached: cachedResponse }),
  key: (row) => [row.session, row.sequence],
  load: (state, row) => {
    const lease = state.leases.get(row.session);
    checkIntact(isSession(lease), 'the session of a cached response is missing');
    return addResponse(state, lease, row.sequence, row);
  },
});
