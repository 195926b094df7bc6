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
  releaseKey,
  reportsPrefix,
  type Texts,
} from '../history.ts';
import type { ConfigObserver, Witness } from '../observer.ts';

interface Report {
  readonly result: string;
  readonly session: number;
}

/** Allows for the drift of an instance's clock. */
const minBakeShare = 0.99;

/**
 * A rollout takes its steps one by one, and only if enough instances had passed. An instance passes only after it has
 * run the candidate for the bake time.
 *
 * The log does not show the revision that the controller read. It lies between the record's last change and the next.
 */
export class EarnedSteps implements ConfigObserver {
  readonly name = 'rollouts advance only after passes';
  readonly #names: readonly string[];
  readonly #history: ConfigHistory;
  /** The documents whose release could have advanced at some revision since its record changed. */
  readonly #earned = new Set<string>();
  /** When an instance first showed a value, by its ID and the text. */
  readonly #shownAtMs = new Map<string, number>();

  constructor(names: readonly string[], history: ConfigHistory) {
    this.#names = names;
    this.#history = history;
  }

  onShown({ instance }: Witness, texts: Texts, _previous: Texts | null, atMs: number): void {
    for (const text of texts.values()) {
      const key = `${instance?.id} ${text}`;
      if (!this.#shownAtMs.has(key)) this.#shownAtMs.set(key, atMs);
    }
  }

  onRevision({ atMs, documents, revision }: LoggedRevision): void {
    for (const change of documents) if (change.writes.record) this.#checkAdvance(change, revision);
    for (const name of this.#names) {
      const { record } = this.#history.document(name);
      if (record?.state !== 'rolling') continue;
      // No short circuit, because `hasEnoughPasses` also checks the reports.
      const verdicts = namesOf(record).map((other) => this.#hasEnoughPasses(other, atMs));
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

  #hasEnoughPasses(name: string, atMs: number): boolean {
    const { policy, record } = this.#history.document(name);
    if (policy?.rollout === undefined || record?.step === undefined) return false;
    const { id = 0, step, text } = record;
    const live = this.#history.list(livePrefix(name));
    const reports = this.#history.list(reportsPrefix(name, id));
    let [involved, passed] = [reports.size, 0];
    const began = this.#history.get(releaseKey(name))?.revision ?? 0;
    // A share below 100% selects no instance that has joined since the step began.
    const lateStep = step.cutoff === 0xffff_ffff ? step : { ...step, cutoff: -1 };
    let isAwaited = false;
    for (const [instance, presence] of live) {
      const isLate = presence.revision > began;
      const report = reports.get(instance);
      if (report === undefined) {
        if (!isSelected(isLate ? lateStep : step, JSON.parse(presence.text) as InstanceIdentity)) continue;
        involved++;
      } else {
        const { result, session } = JSON.parse(report.text) as Report;
        if (result !== 'trying' || session !== presence.lease) continue;
      }
      isAwaited ||= !isLate;
    }
    for (const [instance, report] of reports) {
      const { result, session } = JSON.parse(report.text) as Report;
      if (result !== 'passed') continue;
      this.#checkBaked(instance, text, step, atMs);
      if (live.get(instance)?.lease === session) passed++;
    }
    return !isAwaited && involved > 0 && (involved - passed) / involved <= policy.rollout.maxFailedPercent / 100;
  }

  #checkBaked(instance: string, text: string, { bakeMs }: Step, atMs: number): void {
    const shownAtMs = this.#shownAtMs.get(`${instance} ${text}`);
    assertInvariant(
      shownAtMs !== undefined && atMs - shownAtMs >= minBakeShare * bakeMs,
      this.name,
      () => `${instance} passed ${text} at ${atMs} ms, and first showed it at ${shownAtMs} ms`,
    );
  }
}
