// `@conclave/client/history`: history, diffs and rollback of keys and configuration documents.
export {
  type ConfigDiff,
  type ConfigDiffOptions,
  configDiff,
  configHistory,
  type RollbackOptions,
  type RolledBack,
  rollbackConfig,
} from './history/config-history.ts';
export { type Difference, differences, type Json } from './history/difference.ts';
export { type HistoryOptions, type KeyHistory, type KeyRevision, keyHistory } from './history/key-history.ts';
