import type { Application } from '../application.ts';
import { type ConfigHistory, isOpen, namesOf } from '../history.ts';

/**
 * After the faults stop, every release ends unless it waits for approval or for an instance that does not exist. Every
 * `Config` then shows the stable values, so no instance keeps a candidate that was rolled back.
 */
export class EndingRollouts {
  readonly name = 'rollouts end';
  readonly #names: readonly string[];
  readonly #history: ConfigHistory;
  readonly #applications: readonly Application[];

  constructor(names: readonly string[], history: ConfigHistory, applications: readonly Application[]) {
    this.#names = names;
    this.#history = history;
    this.#applications = applications;
  }

  /** Describes everything that has yet to happen. */
  get unfinished(): string[] {
    const releases = this.#names.filter((name) => this.#mustEnd(name));
    return [
      ...releases.map((name) => `${name} has the release ${JSON.stringify(this.#history.document(name).record)}`),
      ...this.#applications.flatMap((application) => this.#wrongValues(application)),
    ];
  }

  #mustEnd(name: string): boolean {
    const { policy, record } = this.#history.document(name);
    if (record === null || !isOpen(record)) return false;
    if (policy?.approval !== undefined && record.approver === undefined) return false;
    if (record.step === undefined) return true;
    const needsCanary = policy?.rollout?.steps[record.step.index]?.includes('=') === true;
    const instances = this.#applications.filter(({ isCanary, isInstance }) => isInstance && (isCanary || !needsCanary));
    return namesOf(record).every((other) => instances.some((instance) => this.#follows(instance, other)));
  }

  #follows(application: Application, name: string): boolean {
    const names = application.configs.find((group) => group.includes(name));
    return names !== undefined && (application.shown(name) !== null || this.#canLoad(application, names));
  }

  /** A `Config` does not open or move on while one of its documents is missing or rejected. */
  #canLoad(application: Application, names: readonly string[]): boolean {
    return names.every((name) => application.accepts(this.#history.document(name).text));
  }

  #wrongValues(application: Application): string[] {
    return application.configs.flatMap((names) => {
      const canLoad = this.#canLoad(application, names);
      return names.flatMap((name) => {
        const { record, text } = this.#history.document(name);
        const shown = application.shown(name);
        const isTried = record?.state === 'rolling' && shown === record.text;
        const isStable = canLoad ? shown === text : shown === null || this.#history.wasStable(shown);
        return isTried || isStable ? [] : `${application.name} shows ${shown} for ${name}, which is ${text}`;
      });
    });
  }
}
