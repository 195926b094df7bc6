import type { ClientMessage, MemberMessage, Result } from '@conclave/protocol';

/** The control requests, each with the type of its result. */
export const controlResultTypes = {
  accessRequest: 'access',
  authenticate: 'access',
  backupRead: 'backupChunk',
  issuerCheck: 'issuerChecked',
  keepalive: 'keepaliveResponse',
  leaseTimes: 'leaseTimesResponse',
  ping: 'pong',
  proofRequest: 'proof',
  sessionOpen: 'sessionOpen',
  sessionResume: 'sessionsResumed',
  statsRequest: 'statsResponse',
  statusRequest: 'status',
  transferLeadership: 'transferred',
} as const;

export type ControlType = keyof typeof controlResultTypes;
export type ControlFields<T extends ControlType> = Omit<Extract<ClientMessage, { type: T }>, 'id' | 'type'>;
export type ControlResult<T extends ControlType> = Extract<
  MemberMessage | Result,
  { type: (typeof controlResultTypes)[T] }
>;
