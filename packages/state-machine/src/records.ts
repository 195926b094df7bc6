// The stored form of the state, for `@conclave/migration`. Everything else goes through `StateMachine`.

export type { Field } from '@conclave/formats/fields';
export { type AccessRules, createRules } from './access/rules.ts';
export { tables } from './checkpoint/tables.ts';
export { RunningDigest } from './encoding/digest.ts';
export type { Hash64 } from './encoding/hash.ts';
export { checksumOf, decodeRecord, encodeRecord, packer, recordKey, unpacker } from './encoding/record.ts';
export { assignHistory } from './keys/retention.ts';
export { levelTable } from './level.ts';
export { BlockStore } from './mvcc/block-store.ts';
export type { Version } from './mvcc/version.ts';
export type { State } from './state.ts';
