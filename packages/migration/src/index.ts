export { type Backup, openBackup } from './backup.ts';
export { assertCurrentFormat, isRc3 } from './format.ts';
export { type Migrated, migrate } from './migrate.ts';
export { storeRecords } from './scratch.ts';
