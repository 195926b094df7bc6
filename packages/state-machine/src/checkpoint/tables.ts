import { rulesTable } from '../access/rules.ts';
import { countersTable } from '../counters.ts';
import { incidentsTable } from '../incidents.ts';
import { retentionTable } from '../keys/retention.ts';
import { levelTable } from '../level.ts';
import { episodesTable } from '../locks/episodes.ts';
import { lostHoldsTable } from '../locks/lost-holds.ts';
import { requestsTable } from '../locks/requests-table.ts';
import { clusterTable, membersTable } from '../members.ts';
import { clusterQuotasTable } from '../quotas/cluster-quotas.ts';
import { prefixQuotasTable } from '../quotas/prefix-quotas.ts';
import { principalQuotasTable } from '../quotas/principal-quotas.ts';
import { repairTable } from '../repair.ts';
import { idempotencyTable } from '../sessions/idempotency-keys.ts';
import { leasesTable, responsesTable, ringsTable } from '../sessions/tables.ts';
import type { State } from '../state.ts';
import type { Table } from './table.ts';

/** The tables whose records are part of the digest, by prefix. `mvcc/history-tables.ts` has the others. */
export const tables: readonly Table<State>[] = [
  levelTable,
  countersTable,
  leasesTable,
  requestsTable,
  lostHoldsTable,
  ringsTable,
  idempotencyTable,
  clusterTable,
  membersTable,
  retentionTable,
  rulesTable,
  prefixQuotasTable,
  principalQuotasTable,
  clusterQuotasTable,
  repairTable,
  responsesTable,
  incidentsTable,
  episodesTable,
];
