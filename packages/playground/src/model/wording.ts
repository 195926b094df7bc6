// Short, readable descriptions of log entries, messages and roles.

import { type Entry, EntryKind, type Message, type RaftStatus } from '@conclave/core';
import { type Command, decodeEntryPayload, decodeOperation, type Operation } from '@conclave/protocol';

export const sessionExpired = 'session expired';

const operations: Partial<Record<Operation['type'], string>> = {
  sessionOpen: 'open session',
  sessionAttach: 'reconnect',
  sessionClose: 'close session',
  sessionExit: 'process exited',
  leaseExpire: sessionExpired,
  lockAcquire: 'lock',
  lockRelease: 'unlock',
  lockCancel: 'cancel',
  memberSeed: 'list members',
  memberEnroll: 'enroll member',
  retentionApply: 'housekeeping',
  lossExplain: 'explain lost lock',
  incidentSet: 'housekeeping',
  episodeSet: 'housekeeping',
  leaderTransfer: 'housekeeping',
  historyTrim: 'housekeeping',
};

export function describeEntry({ data, kind }: Entry): string {
  if (kind !== EntryKind.Command) return 'new leader';
  return decodeEntryPayload(data).commands.map(describeCommand).join(', ');
}

function describeCommand({ author, operation: encoded }: Command): string {
  const operation = decodeOperation(encoded);
  const guard = operation.type === 'txn' ? operation.compares[0] : undefined;
  const text = guard?.target === 'lock' ? `write if fence ${guard.fence}` : operations[operation.type];
  return `${author === null ? '' : `${author}: `}${text ?? operation.type}`;
}

/** How a message is drawn. Routine messages are plain dots, without text. */
export interface Caption {
  readonly kind: 'heartbeat' | 'election' | 'replication' | 'client';
  readonly text: string;
}

/** Returns `null` for a message that the playground does not show. */
export function describeMessage(message: Message): Caption | null {
  switch (message.type) {
    case 'preVote':
      return { kind: 'election', text: 'pre-vote?' };
    case 'vote':
      return { kind: 'election', text: 'vote?' };
    case 'preVoteResponse':
    case 'voteResponse':
      return { kind: 'election', text: message.granted ? 'yes' : 'no' };
    case 'append': {
      const [first, last] = [message.prevIndex + 1, message.prevIndex + message.entries.length];
      if (last < first) return { kind: 'replication', text: `have ${last}?` };
      return { kind: 'replication', text: first === last ? `append ${first}` : `append ${first}–${last}` };
    }
    case 'appendAccepted':
      return { kind: 'replication', text: `have ${message.match}` };
    case 'appendRejected':
      return { kind: 'replication', text: `lack ${message.rejected}` };
    case 'commitNotice':
      return { kind: 'replication', text: `commit ${message.commit}` };
    case 'heartbeat':
    case 'heartbeatResponse':
      return { kind: 'heartbeat', text: '' };
    case 'readIndexRequest':
    case 'readIndexResponse':
    case 'timeoutNow':
      return null;
  }
}

/** Explains why a running member has just taken its role. */
export function describeRole({ id, leader, role, term }: RaftStatus): string {
  if (role === 'pre-candidate') return `Member ${id} hears no leader and asks whether the others would vote for it.`;
  if (role === 'candidate') return `Member ${id} starts term ${term}, votes for itself and asks for votes.`;
  if (role === 'leader') return `Member ${id} has a majority of votes and leads term ${term}.`;
  return leader === null ? `Member ${id} steps back and waits for a leader.` : `Member ${id} follows member ${leader}.`;
}
