import type { Step } from '@conclave/config/internal';
import { assertInvariant } from '../../../violation.ts';
import {
  type ConfigHistory,
  type DocumentChange,
  type InstanceIdentity,
  isOpen,
  isSelected,
  type LoggedRevision,
  livePrefix,
  namesOf,
  type Report,
  releaseKey,
  reportsPrefix,
  type Texts,
} from '../history.ts';
import type { ConfigObserver, Witness } from '../observer.ts';

/** One process with one value. */
interface Attempt {
  readonly witness: Witness;
  /** When the process got the value, or passed its first health check after a failed one. `null` while it fails. */
  healthySinceMs: number | null;
  longestHealthyMs: number;
}

/** Allows for the drift of an instance's clock. */
const minBakeShare = 0.99;

/**
 * A rollout takes its steps one by one, and only if enough instances had passed. An instance passes only after it has
 * been healthy with the candidate for the bake time. One that has left counts as missing from the step's share.
 *
 * The log does not show the revision that the controller read. It lies between the record's last change and the next.
 */
export class EarnedSteps implements ConfigObserver {
  readonly name = 'rollouts advance only after passes';
  readonly #names: readonly string[];
  readonly #history: ConfigHistory;
  /** The documents whose release could have advanced at some revision since its record changed. */
  readonly #earned = new Set<string>();
  /** The latest attempts, by the instance's ID and the text. */
  readonly #attempts = new Map<string, Attempt>();

  constructor(names: readonly string[], history: ConfigHistory) {
    this.#names = names;
    this.#history = history;
  }

  onShown(witness: Witness, texts: Texts, _previous: Texts | null, atMs: number): void {
    for (const text of texts.values()) {
      const key = `${witness.instance?.id} ${text}`;
      if (this.#attempts.get(key)?.witness === witness) continue;
      this.#attempts.set(key, { witness, healthySinceMs: atMs, longestHealthyMs: 0 });
    }
  }

  onHealth(witness: Witness, isHealthy: boolean, atMs: number): void {
    for (const attempt of this.#attempts.values()) {
      if (attempt.witness !== witness) continue;
      attempt.healthySinceMs = isHealthy ? (attempt.healthySinceMs ?? atMs) : null;
      attempt.longestHealthyMs = Math.max(attempt.longestHealthyMs, atMs - (attempt.healthySinceMs ?? atMs));
    }
  }

  onRevision({ documents, revision }: LoggedRevision): void {
    for (const change of documents) if (change.writes.record) this.#checkAdvance(change, revision);
    for (const name of this.#names) {
      const { record } = this.#history.document(name);
      if (record?.state !== 'rolling') continue;
      // No short circuit, because `hasEnoughPasses` also checks the reports.
      const verdicts = namesOf(record).map((other) => this.#hasEnoughPasses(other));
      if (verdicts.every(Boolean)) this.#earned.add(name);
    }
  }

  #checkAdvance({ after, before, name }: DocumentChange, revision: number): void {
    const isEarned = this.#earned.delete(name);
    const steps = before.policy?.rollout?.steps;
    if (steps === undefined || !isOpen(before.record) || after.record?.state === 'rolled-back') return;
    const from = before.record?.step?.index ?? -1;
    const to = after.record?.state === 'completed' ? steps.length : (after.record?.step?.index ?? -1);
    assertInvariant(
      to === from || (to === from + 1 && (from === -1 || isEarned)),
      this.name,
      () => `the release of ${name} went from step ${from} to ${to} of ${steps.length} at ${revision}`,
    );
  }

  #hasEnoughPasses(name: string): boolean {
    const { policy, record } = this.#history.document(name);
    if (policy?.rollout === undefined || record?.step === undefined) return false;
    const { id = 0, step, text } = record;
    const live = this.#history.list(livePrefix(name));
    const reports = new Map<string, Report>();
    let gone = 0;
    for (const [instance, stored] of this.#history.list(reportsPrefix(name, id))) {
      const report = JSON.parse(stored.text) as Report;
      if (report.result !== 'left') reports.set(instance, report);
      else {
        gone++;
        if (live.get(instance)?.lease === report.session) live.delete(instance);
      }
    }
    let [involved, passed] = [reports.size, 0];
    const began = this.#history.get(releaseKey(name))?.revision ?? 0;
    // A share below 100% selects no instance that has joined since the step began, and no old one as a replacement.
    const withoutShare = step.cutoff === 0xffff_ffff ? step : { ...step, cutoff: -1 };
    let isAwaited = false;
    for (const [instance, presence] of live) {
      const isLate = presence.revision > began;
      const report = reports.get(instance);
      if (report === undefined) {
        const applicable = isLate || presence.revision <= (step.joinedAfter ?? 0) ? withoutShare : step;
        if (!isSelected(applicable, JSON.parse(presence.text) as InstanceIdentity)) continue;
        involved++;
      } else if (report.result !== 'trying' || report.session !== presence.lease) continue;
      isAwaited ||= !isLate;
    }
    for (const [instance, { result, session }] of reports) {
      if (result !== 'passed') continue;
      this.#checkBaked(instance, text, step);
      if (live.get(instance)?.lease === session) passed++;
    }
    const percent = Number(/^(\d+)%$/.exec(policy.rollout.steps[step.index] ?? '')?.[1] ?? 0);
    const needed = Math.max(involved, Math.min(involved + gone, Math.ceil((percent * live.size) / 100)));
    return !isAwaited && needed > 0 && (needed - passed) / needed <= policy.rollout.maxFailedPercent / 100;
  }

  #checkBaked(instance: string, text: string, { bakeMs }: Step): void {
    const healthyMs = this.#attempts.get(`${instance} ${text}`)?.longestHealthyMs;
    assertInvariant(
      healthyMs !== undefined && healthyMs >= minBakeShare * bakeMs,
      this.name,
      () => `${instance} passed ${text} after ${healthyMs} of ${bakeMs} healthy ms`,
    );
  }
}
