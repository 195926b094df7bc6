// A process that follows the document, as the harness sees it.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Child } from '../processes/child.ts';
import { waitTimeoutMs } from '../processes/test-cluster.ts';
import { waitFor } from '../processes/wait-for.ts';
import type { Sighting } from './judge.ts';

/** What it is told on its command line. */
export interface FollowerPlan {
  readonly endpoints: readonly string[];
  /** A file, for a `Sighting` a line. */
  readonly sightings: string;
}

export class Follower implements AsyncDisposable {
  readonly name: string;
  readonly #child: Child;
  readonly #sightings: string;

  constructor(name: string, plan: FollowerPlan) {
    this.name = name;
    this.#sightings = plan.sightings;
    const program = join(import.meta.dirname, 'follower.process.ts');
    this.#child = new Child([...process.execArgv, program, JSON.stringify(plan)]);
  }

  /** It was told of this revision or of a later one. */
  async reached(revision: number): Promise<void> {
    const last = (): string | undefined => this.#child.lines.findLast(({ text }) => text.startsWith('at '))?.text;
    await waitFor(
      () => Number(last()?.slice('at '.length)) >= revision,
      waitTimeoutMs,
      () => `${this.name} has not seen revision ${revision}:\n${this.#child.output()}`,
    );
  }

  /** Ends it. Everything that it saw. */
  async end(): Promise<Sighting[]> {
    await this.#child.kill();
    const lines = readFileSync(this.#sightings, 'utf8').trimEnd().split('\n');
    return lines.map((line) => JSON.parse(line) as Sighting);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#child[Symbol.asyncDispose]();
  }
}
