export {
  type DeleteResult,
  type DocumentChange,
  deleteDocument,
  type PolicyOptions,
  type PolicyResult,
  type SetOptions,
  type SetResult,
  setDocuments,
  updatePolicy,
} from './documents.ts';
export { type LiveInstance, listInstances, type Progress } from './fleet.ts';
export { type InstanceOptions, instance } from './instance/instance.ts';
export {
  isOpen,
  type Policy,
  type Release,
  type ReleaseRecord,
  type ReleaseState,
  type RolloutPolicy,
  requiresRelease,
  rolloutDefaults,
  type Schema,
  type Step,
} from './records.ts';
export {
  type ApproveOptions,
  approveRelease,
  type ReleasedDocument,
  type ReleaseResult,
  type ReleaseStatus,
  type RollbackOptions,
  releaseStatus,
  rollBackRelease,
  type StatusOptions,
} from './releases.ts';
export { inspectDocument, type StoredDocument } from './stored-document.ts';
