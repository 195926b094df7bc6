export { type MigratedData, migrateData } from './backup/migrate-data.ts';
export type { OnProgress, Progress } from './backup/progress.ts';
export {
  type InspectedSnapshot,
  inspectSnapshot,
  type RestoredMember,
  type RestoreOptions,
  restoreMember,
  testRestore,
} from './backup/restore.ts';
export { exportData, type LogExtent, type VerifiedData, verifyData } from './backup/stopped-member.ts';
export { adminSocketPath } from './clients/admin-socket.ts';
export {
  type MemberConfiguration,
  mergeConfiguration,
  mergeSettings,
  readConfigurationFile,
  toMemberOptions,
} from './config/configuration.ts';
export { checkPlace, checkStart, findDirectoryConflict } from './config/identity.ts';
export type { FoundingOptions, JoiningOptions } from './config/options.ts';
export { isLoopback, listenAddresses, parseEndpoint } from './config/options.ts';
export { settingsSchema, settingUsage, type WebhookSettings } from './config/settings.ts';
export { type RunningMember, startMember } from './start-member.ts';
export { CertificateChain } from './tls/certificate-chain.ts';
export { createAuthority, issueCertificate, type KeyedCertificate } from './tls/certificates.ts';
