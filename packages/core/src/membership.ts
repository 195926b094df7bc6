import { encodeConfiguration, isJoint, isVoter, noContext } from './configuration.ts';
import { applyChange, finalConfiguration } from './configuration-change.ts';
import { appendAsLeader } from './leader-log.ts';
import { maxContextBytes } from './options.ts';
import type { Raft } from './raft.ts';
import { resign } from './transfer.ts';
import {
  type ConfigurationChange,
  EntryKind,
  type Failure,
  type Index,
  type MemberId,
  type ProposalId,
} from './types.ts';

/** Starts a membership change (Raft §6). It takes effect on the leader as soon as it is appended. */
export function changeConfiguration(
  raft: Raft,
  id: ProposalId,
  change: ConfigurationChange,
  context: Uint8Array,
): void {
  const rejection = checkLeaderReady(raft) ?? checkChange(raft, change, context);
  if (rejection !== null) {
    raft.outbox.failed.push({ what: 'change', id, ...rejection, leaderHint: raft.leader });
    return;
  }
  const next = applyChange(raft.configuration, change);
  if ('reason' in next) raft.outbox.failed.push({ what: 'change', id, ...next, leaderHint: raft.leader });
  else raft.outbox.accepted.push({ id, index: appendConfiguration(raft, next, context), term: raft.term });
}

type Rejection = Pick<Failure, 'reason' | 'detail'>;

function checkLeaderReady(raft: Raft): Rejection | null {
  const { configuration, configurations, log } = raft;
  if (raft.role !== 'leader') return { reason: 'not-leader', detail: null };
  if (raft.transfer !== null) return { reason: 'transferring', detail: null };
  // Until it commits in its own term, a leader cannot know which earlier changes survive (Ongaro on raft-dev, 2015).
  if (log.termAt(log.committed) !== raft.term) return { reason: 'no-commit-in-term', detail: null };
  const isPending = isJoint(configuration) || configurations.latestIndex > log.committed;
  return isPending ? { reason: 'config-pending', detail: null } : null;
}

function checkChange(raft: Raft, change: ConfigurationChange, context: Uint8Array): Rejection | null {
  if (context.byteLength > maxContextBytes) {
    const detail = `context must be at most ${maxContextBytes} bytes, got ${context.byteLength}`;
    return { reason: 'invalid-change', detail };
  }
  const learners = (change.promote ?? []).filter((member) => raft.configuration.learners.includes(member));
  const behind = learners.find((member) => !isCaughtUp(raft, member));
  return behind === undefined
    ? null
    : { reason: 'not-caught-up', detail: `member ${behind} is too far behind the leader` };
}

/**
 * Returns whether a learner may be promoted: it is active, and its durable log trails the leader's by at most one
 * election timeout. As a voter it would then delay commits no longer than an election does (thesis §4.2.1).
 */
export function isCaughtUp(raft: Raft, member: MemberId): boolean {
  const progress = raft.progress.get(member);
  const since = raft.now - raft.options.electionMs;
  if (progress === undefined || progress.state !== 'replicate' || progress.lastContact < since) return false;
  return progress.match >= raft.log.lastIndex || progress.caughtUpAsOf >= since;
}

function appendConfiguration(raft: Raft, configuration: Raft['configuration'], context: Uint8Array): Index {
  return appendAsLeader(raft, EntryKind.Configuration, encodeConfiguration({ configuration, context }));
}

/** Leaves a committed joint configuration, including one inherited from an earlier leader. Runs once per output. */
export function leaveJoint(raft: Raft): void {
  const { configuration, configurations, log } = raft;
  if (raft.role !== 'leader' || !isJoint(configuration) || configurations.latestIndex > log.committed) return;
  if (log.termAt(log.committed) === raft.term) appendConfiguration(raft, finalConfiguration(configuration), noContext);
}

/**
 * Stops replicating to removed members, and resigns if the leader is no longer a voter. Runs once per output, after
 * `replicate` has sent the commit index.
 */
export function retireRemovedMembers(raft: Raft): void {
  if (raft.role !== 'leader') return;
  const { configuration, configurations, log, options } = raft;
  for (const [member, { leaving, match, sentCommit }] of raft.progress) {
    if (leaving === null) continue;
    const knowsOfRemoval = match >= leaving.index && sentCommit >= leaving.index;
    if (knowsOfRemoval || raft.now - leaving.since > 2 * options.electionMs) raft.progress.delete(member);
  }
  // A removed or demoted leader keeps leading, without counting itself, until the change commits (Raft §6).
  const isSettled = !isJoint(configuration) && configurations.latestIndex <= log.committed;
  if (isSettled && !isVoter(configuration, options.id)) resign(raft);
}
