import type { AppliedCommand } from '../oracle.ts';
import { type ConfigHistory, isOpen, type LoggedRevision, namesOf, type Texts } from './history.ts';
import { callPrefix } from './invariants/reviewed-writes.ts';
import type { ConfigObserver, Witness } from './observer.ts';

/** Counts how often a run reaches each path. A zero means that the invariants were not exercised there. */
export class ConfigCounts implements ConfigObserver {
  readonly name = 'configuration counts';
  readonly counts = {
    reviewsPassed: 0,
    reviewsRefused: 0,
    /** Verdicts that were no longer current when their write was applied. */
    reviewsOutdated: 0,
    /** Duplicates of people's writes, which got the original response. */
    writesRepeated: 0,
    proposals: 0,
    approvals: 0,
    /** Steps after the first. */
    steps: 0,
    /** Changes of a step that select replacements for instances that have left. */
    replacements: 0,
    completions: 0,
    /** Completions of releases with several documents. */
    jointCompletions: 0,
    /** Rollbacks by the controller. */
    rollbacks: 0,
    /** Those among them that too many departures caused. */
    desertions: 0,
    /** Rollbacks of open releases by people, including those that come with a forced value. */
    withdrawals: 0,
    /** Rollbacks of completed releases. */
    undos: 0,
    /** Values that changed together with a policy that requires releases. */
    forced: 0,
    candidatesShown: 0,
    cacheStarts: 0,
    applicationRestarts: 0,
    applicationPauses: 0,
    /** Old values that a namespace still had when its churning neighbor had lost its own. */
    historiesThatOutlivedChurn: 0,
  };
  readonly #history: ConfigHistory;

  constructor(history: ConfigHistory) {
    this.#history = history;
  }

  onApply({ applied: { repeated, response, review }, command }: AppliedCommand): void {
    if (repeated && command?.reason?.includes(callPrefix) === true) this.counts.writesRepeated++;
    const verdict = command?.review ?? null;
    if (verdict === null || repeated) return;
    if (review === 'needed') this.counts.reviewsOutdated++;
    else if (review === 'passed') this.counts.reviewsPassed++;
    else if (response?.type === 'error' && response.code === verdict.refusal?.code) this.counts.reviewsRefused++;
  }

  onRevision({ documents, principal }: LoggedRevision): void {
    const { counts } = this;
    for (const { after, before, name, writes } of documents) {
      if (writes.text && writes.policy && (before.policy?.approval ?? before.policy?.rollout) !== undefined)
        counts.forced += Number(after.text !== null);
      const { record } = after;
      // Count each release at its first document.
      if (!writes.record || record === null || namesOf(record)[0] !== name) continue;
      if (record.state === 'proposed') counts[isOpen(before.record) ? 'approvals' : 'proposals']++;
      if (record.state === 'rolling' && record.step?.index !== (before.record?.step?.index ?? 0)) counts.steps++;
      if (record.state === 'rolling' && record.step?.joinedAfter !== undefined) counts.replacements++;
      if (record.state === 'completed') counts.completions++;
      if (record.state === 'completed' && record.documents.length > 1) counts.jointCompletions++;
      if (record.state !== 'rolled-back') continue;
      if (record.outcome?.includes('while they had the candidate') === true) counts.desertions++;
      if (isOpen(before.record)) counts[principal?.startsWith('host/') === true ? 'rollbacks' : 'withdrawals']++;
      else counts.undos++;
    }
  }

  onShown(_witness: Witness, texts: Texts): void {
    if (texts.values().some((text) => !this.#history.wasStable(text))) this.counts.candidatesShown++;
  }
}
