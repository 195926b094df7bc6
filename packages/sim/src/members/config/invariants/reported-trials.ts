import type { Release } from '@conclave/config';
import type { Step } from '@conclave/config/internal';
import { assertInvariant } from '../../../violation.ts';
import {
  type ConfigHistory,
  isSelected,
  type LoggedRevision,
  type Report,
  reportsPrefix,
  type Texts,
} from '../history.ts';
import type { ConfigObserver, Witness } from '../observer.ts';

/**
 * An instance receives a candidate only if a step selects it and its report is committed. An ID receives it again only
 * after it has reported `left`.
 */
export class ReportedTrials implements ConfigObserver {
  readonly name = 'candidates follow reports';
  readonly #history: ConfigHistory;
  /** Keys that have existed, unless they say `left`. A slow instance may get a candidate after its report has gone. */
  readonly #written = new Set<string>();
  /** The steps of each release, by its ID and documents. Each document has its own, and any selects for all. */
  readonly #steps = new Map<string, Step[]>();
  /** The process that received the candidate, by the key of its report. */
  readonly #receivers = new Map<string, Witness>();
  readonly #adopted = new Set<string>();

  constructor(history: ConfigHistory) {
    this.#history = history;
  }

  onRevision({ documents, keys }: LoggedRevision): void {
    for (const { after } of documents) {
      if (after.record?.step === undefined) continue;
      const release = nameOf(after.record);
      this.#steps.getOrInsert(release, []).push(after.record.step);
    }
    for (const key of keys) {
      this.#written.add(key);
      const report = key.includes('@') ? this.#history.get(key) : undefined;
      if (report === undefined || (JSON.parse(report.text) as Report).result !== 'left') continue;
      this.#written.delete(key);
      this.#receivers.delete(key);
      this.#adopted.delete(key);
    }
  }

  onValidate(witness: Witness, text: string): void {
    this.#check(witness, text);
  }

  onShown(witness: Witness, texts: Texts, previous: Texts | null): void {
    for (const [name, text] of texts) {
      const report = text === previous?.get(name) ? null : this.#check(witness, text);
      if (report === null) continue;
      assertInvariant(!this.#adopted.has(report), this.name, () => `${witness.name} switched to ${text} again`);
      this.#adopted.add(report);
    }
  }

  /** Returns the key of the report, or `null` unless an instance has received a candidate. */
  #check(witness: Witness, text: string): string | null {
    const { instance, name } = witness;
    const candidate = this.#history.candidate(text);
    if (instance === null || candidate === undefined || this.#history.wasStable(text)) return null;
    const { record } = candidate;
    const report = reportsPrefix(candidate.name, record.id ?? 0) + instance.id;
    const first = this.#receivers.get(report) ?? witness;
    const check = (holds: boolean, problem: string): void =>
      assertInvariant(holds, this.name, () => `${name} received ${text} ${problem}`);
    check(
      this.#steps.get(nameOf(record))?.some((step) => isSelected(step, instance)) === true,
      'without being selected',
    );
    check(this.#written.has(report), `before ${report} was committed`);
    check(first === witness, `after ${first.name}, which had the same ID`);
    this.#receivers.set(report, witness);
    return report;
  }
}

/** The releases that one transaction proposes have the same ID. */
function nameOf({ documents, id }: Release): string {
  return `${id} ${documents.join()}`;
}
