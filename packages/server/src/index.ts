export { type MigratedData, migrateData } from './backup/migrate-data.ts';
export type { OnProgress, Progress } from './backup/progress.ts';
export {
  type InspectedSnapshot,
  inspectSnapshot,
  type RestoredMember,
  type RestoreOptions,
  restoreMember,
  type TestRestoreResult,
  testRestore,
} from './backup/restore.ts';
export {
  type ExportedData,
  exportData,
  type LogExtent,
  type VerifiedData,
  verifyData,
} from './backup/stopped-member.ts';
export { adminSocketPath } from './clients/admin-socket.ts';
export { checkStart } from './config/check-start.ts';
export {
  type MemberConfiguration,
  mergeConfiguration,
  mergeSettings,
  readConfigurationFile,
  toMemberOptions,
} from './config/configuration.ts';
export { checkPlace, findDirectoryConflict } from './config/identity.ts';
export type { FoundingOptions, JoiningOptions, MemberOptions } from './config/options.ts';
export { isLoopback, listenAddresses, OptionError, parseEndpoint } from './config/options.ts';
export { settingsSchema, settingUsage, type WebhookSettings } from './config/settings.ts';
export { type RunningMember, startMember } from './start-member.ts';
export { CertificateChain } from './tls/certificate-chain.ts';
export { createAuthority, issueCertificate, type KeyedCertificate } from './tls/certificates.ts';
