export { LostWritesError, RaftAssertionError } from './assertion.ts';
export {
  configurationOf,
  decodeConfiguration,
  emptyConfiguration,
  encodeConfiguration,
  isJoint,
  isVoter,
  membersOf,
  votersOf,
} from './configuration.ts';
export type { Input } from './input.ts';
export type { AppendAccepted, Message, Vote, VoteResponse } from './message.ts';
export { RaftNode } from './node.ts';
export { defaultOptions, maxLearners, maxVoters, type RaftOptions } from './options.ts';
export type { Leadership, LoadRequest, Output, SnapshotSend } from './output.ts';
export { integerBetween, type Prng } from './prng.ts';
export { reachedByQuorum } from './quorum.ts';
export type { RaftStatus } from './status.ts';
export {
  type Acknowledged,
  type BootState,
  type Configuration,
  type ConfigurationChange,
  type Entry,
  EntryKind,
  type Failure,
  type HardState,
  type Index,
  type LogPosition,
  type MemberId,
  type Millis,
  type PersistJob,
  type PersistSequence,
  type Proposal,
  type ProposalId,
  type ReadId,
  type Role,
  type SnapshotMeta,
  type SnapshotToken,
  type Term,
  type TermRun,
  type TransferId,
} from './types.ts';
