import { struct, uint } from '@conclave/formats/fields';
import { type ClusterLimit, type ClusterResource, clusterQuotas } from '@conclave/protocol';
import { defineTable, type StoredRecord, type Table } from '../checkpoint/table.ts';
import type { Hash64 } from '../encoding/hash.ts';

/** The limits on the size of one request. They are one record, stored on first use. */
export class ClusterQuotas implements StoredRecord, Record<ClusterResource, number> {
  readonly table = 'clusterQuotas';
  checksum: Hash64 | null = null;
  deleteKeys: number = clusterQuotas.deleteKeys.initial;
  txnOps: number = clusterQuotas.txnOps.initial;
  requestBytes: number = clusterQuotas.requestBytes.initial;

  /** Returns whether the limit changed. */
  set({ limit, resource }: ClusterLimit): boolean {
    const before = this[resource];
    this[resource] = limit ?? clusterQuotas[resource].initial;
    return this[resource] !== before;
  }
}

export const clusterQuotasTable: Table<{ readonly clusterQuotas: ClusterQuotas }> = defineTable({
  name: 'clusterQuotas',
  prefix: 0x0e,
  fields: struct({ deleteKeys: uint, txnOps: uint, requestBytes: uint }),
  load: (state, row) => Object.assign(state.clusterQuotas, row),
});
