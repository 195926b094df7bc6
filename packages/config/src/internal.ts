// The parts that this project's other packages need. Not a stable API.

export { configKeys, isEncrypted, secretPaths } from '@conclave/protocol';
export { describeApprover, personOf, whyNotApprover, whyNotAuthor } from './approval.ts';
export { differences } from './difference.ts';
export {
  type Change,
  type DocumentHistory,
  type FailedRelease,
  listDocumentHistory,
  readChanges,
  toRelease,
} from './document-history.ts';
export { type PolicyResult, replaceDocument } from './documents.ts';
export {
  deleteReports,
  type Fleet,
  lacksLabel,
  type Progress,
  progressOf,
  readFleet,
  shareOf,
  untried,
  vacanciesOf,
} from './fleet.ts';
export { childrenOf, compactText, type JsonNode, locateJson, textOf } from './json-text.ts';
export {
  configLimits,
  isOpen,
  percentOf,
  policyKey,
  type ReleaseRecord,
  type ReleaseState,
  type RolloutPolicy,
  releaseKey,
  releaseSettings,
  requiresRelease,
  rolloutDefaults,
  type Step,
  selects,
} from './records.ts';
export { type ReleasedDocument, undoRelease } from './releases.ts';
export { createDecrypt, type Decrypt, encryptSecret, isEncryptedFor, isRecipient } from './secrets/encryption.ts';
export {
  abbreviateSecrets,
  decryptSecrets,
  replaceStrings,
  secretsIn,
  withoutLineEnd,
  withString,
} from './secrets/secret-text.ts';
export { isAt, keyOf, readReleased, readStored, recordsUnchanged } from './stored-document.ts';
export { endingOf, type ReleaseChange, rolledBack, toReason, transition } from './transition.ts';
