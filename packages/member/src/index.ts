export type { Configuration, MemberId } from '@conclave/core';
export { DamagedStateError, UnknownCommandError } from '@conclave/state-machine';
export { contentsOf, type StateContents } from './backup/contents.ts';
export { type Replayed, replay, writeState } from './backup/replay.ts';
export type { Commands } from './command-level.ts';
export {
  type Cancel,
  type Channel,
  type ClientSocket,
  type Clock,
  channels,
  type Environment,
  type Host,
  type Logger,
  type PeerTransport,
  type ProcessUsage,
  type Store,
  type Timers,
} from './environment.ts';
export { clientIdentity } from './gateway/client-identity.ts';
export type { ClientConnection } from './gateway/connection.ts';
export type { TracedRequest } from './gateway/request-trace.ts';
export { Member } from './member.ts';
export type { PeerRoute } from './peers/directory.ts';
export {
  decodeHello,
  LostAcknowledgedError,
  type PeerHello,
  PeerRefusedError,
  type Verdict,
} from './peers/handshake.ts';
export { PeerProtocolError } from './peers/wire.ts';
export { type Restored, restoreState, verifySnapshot } from './replication/restore.ts';
export { type CheckpointPace, defaultCheckpointPace, type MemberAddress, type MemberSettings } from './settings.ts';
export type { Histogram } from './stats/histogram.ts';
export type { Stats } from './stats/stats.ts';
export { TransferError, type TransferRefusal } from './transfer-refusal.ts';
