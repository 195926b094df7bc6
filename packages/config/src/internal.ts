// The parts that this project's other packages need. Not a stable API.

export * from './approval.ts';
export * from './changes.ts';
export { differences } from './difference.ts';
export * from './document-history.ts';
export { applyConfigs, deleteDocument, type PolicyResult, replaceDocument } from './documents.ts';
export * from './fleet.ts';
export { readVersions } from './history.ts';
export { workDefaults } from './instance/trial.ts';
export {
  childrenOf,
  compactText,
  exactNumber,
  type JsonNode,
  locateJson,
  mayBeRounded,
  pointer,
  stepsOf,
  withJson,
} from './json-text.ts';
export { findLiveRelease, undoLiveRelease } from './live-release.ts';
export { checkLoadable, isJson } from './loadable.ts';
export { checkApprovers, checkLabels } from './policy-names.ts';
export * from './records.ts';
export { findRefusal, listRefused } from './refusals.ts';
export { type ReleasedDocument, undoRelease } from './releases.ts';
export { hasRightToLeft, reveal, revealTogether } from './reveal.ts';
export { storePolicyAndEncrypt } from './secrets/encrypt-stored.ts';
export * from './secrets/encryption.ts';
export * from './secrets/secret-text.ts';
export { isAt, keyOf, readAllStored, readReleased, readStored, recordsUnchanged } from './stored-document.ts';
export { endingOf, type ReleaseChange, rolledBack, toReason, transition, verifiedEndingOf } from './transition.ts';
