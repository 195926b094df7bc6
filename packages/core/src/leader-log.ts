import { fail } from './assertion.ts';
import { membersOf } from './configuration.ts';
import { Progress } from './progress.ts';
import type { Raft } from './raft.ts';
import { EntryKind, type Index } from './types.ts';

/** Appends a new entry to the leader's log. `replicate` sends it with the next output. */
export function appendAsLeader(raft: Raft, kind: EntryKind, data: Uint8Array): Index {
  if (raft.role !== 'leader') fail(`a ${raft.role} cannot create log entries`);
  const entry = { index: (raft.log.lastIndex + 1) as Index, term: raft.term, kind, data };
  raft.log.append(entry);
  raft.durability.stageEntries(entry.index);
  if (kind === EntryKind.Configuration) {
    raft.configurations.append(entry);
    // Set the next index of new members to this entry, so that their first probe is not empty.
    trackMembers(raft, entry.index);
  }
  return entry.index;
}

/**
 * Updates `raft.progress` to match the configuration. A removed member keeps receiving the log for a while, because it
 * would campaign forever if it never learned of its removal.
 */
export function trackMembers(raft: Raft, next: Index): void {
  const members = new Set(membersOf(raft.configuration));
  for (const member of members) {
    if (member === raft.options.id) continue;
    const existing = raft.progress.get(member);
    if (existing === undefined || existing.leaving !== null) raft.progress.set(member, new Progress(next, raft.now));
  }
  for (const [member, progress] of raft.progress) {
    if (!members.has(member)) progress.leaving ??= { index: raft.configurations.latestIndex, since: raft.now };
  }
}
