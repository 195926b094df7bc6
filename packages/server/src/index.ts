export { type InspectedSnapshot, inspectSnapshot } from './backup/inspect.ts';
export type { OnProgress, Progress } from './backup/progress.ts';
export { type RestoredMember, type RestoreOptions, restoreMember } from './backup/restore.ts';
export {
  type ExportedData,
  exportData,
  type LogExtent,
  type VerifiedData,
  verifyData,
} from './backup/stopped-member.ts';
export { type TestRestoreResult, testRestore } from './backup/trial.ts';
export {
  type ConfigurationLayer,
  type MemberConfiguration,
  mergeConfiguration,
  readConfigurationFile,
  toMemberOptions,
} from './configuration.ts';
export { OptionError } from './option-error.ts';
export type { FoundingOptions, JoiningOptions, MemberOptions } from './options.ts';
export { type RunningMember, startMember } from './start-member.ts';
