// `@conclave/client/postgres`: transactions in PostgreSQL that only the newest holder of a lock can commit.
export type { FencedBy } from './postgres/claim.ts';
export { createFences } from './postgres/statements.ts';
export {
  fenceTransaction,
  type PostgresConnection,
  type PostgresPool,
  type SqlRunners,
  withFence,
} from './postgres/transaction.ts';
