import { isDeepStrictEqual } from 'node:util';
import type { CallOptions, Client, ConclaveError } from '@conclave/client';
import { createClient } from '@conclave/client/internal';
import { TestNetwork } from '@conclave/client/testing/network.ts';
import { publicCalls } from './public-api.ts';
import type { Row, Scene } from './row.ts';
import type { Stage } from './stage.ts';

/** When a call is disturbed. A number counts the messages to the client, and means that this one is on its way. */
export type Moment = 'before' | number | 'in the queue' | 'in its function' | 'after';

export interface Ending {
  readonly result?: unknown;
  readonly error?: ConclaveError;
  readonly tookMs: number;
}

/** Longer than any disturbance and the recovery from it. */
const patienceMs = 20_000;

export function optionsOf({ name }: Row): readonly string[] {
  return publicCalls.get(name.replace(/,.*/, '')) ?? [];
}

/** One row at one moment, with a client, a network and a namespace of its own. */
export class Cell {
  readonly stage: Stage;
  readonly row: Row;
  readonly moment: Moment;
  readonly network: TestNetwork;
  readonly controller: AbortController = new AbortController();
  readonly kept: AsyncDisposable[] = [];
  /** Counts the calls of the application's function. */
  readonly runs = { begun: 0, finished: 0 };
  scene!: Scene;
  /** The hold that keeps the call in the queue. */
  blocker: AsyncDisposable | undefined;
  messages = 0;
  /** Lets the call go on from where it was stopped. */
  resume: () => void = () => {};
  #given: unknown;
  #initialState: unknown;

  constructor(stage: Stage, row: Row, moment: Moment) {
    this.stage = stage;
    this.row = row;
    this.moment = moment;
    this.network = new TestNetwork(stage.cluster);
  }

  async prepare(id: string): Promise<void> {
    const { admin, cluster, credentials } = this.stage;
    const settings = { endpoints: cluster.endpoints, credentials, namespace: `${id}/`, metadata: { cell: id } };
    // This saves CPU time: clients with one clock share a sleep detector, and full randomness gives the full backoff.
    const environment = {
      ...this.network.environment,
      clock: cluster.world.clock,
      random: cluster.virtualTime.random.fork(id).source(),
    };
    const connect = (options: CallOptions): Promise<Client> => createClient(environment, { ...settings, ...options });
    this.scene = {
      id,
      connect,
      client: await connect({}),
      other: admin.namespace(settings.namespace),
      sleep: (ms) => cluster.sleep(ms),
      work: async ({ signal }) => {
        if (++this.runs.begun === 1 && this.moment === 'in its function')
          await new Promise<void>((resolve) => (this.resume = () => void cluster.sleep(50).then(resolve)));
        if (!signal.aborted) this.runs.finished++;
      },
      keep: async (opening) => {
        this.kept.push(await opening);
        return opening;
      },
    };
    this.#given = await this.row.given?.(this.scene);
    this.#initialState = await this.row.effect?.(this.scene, this.#given);
    if (this.moment === 'in the queue') this.blocker = await this.row.block?.(this.scene);
  }

  /** Makes the call, and stops it at the cell's moment. */
  call(options: object = {}): Promise<Ending> {
    this.network.filters.toClient ??= () => {
      if (++this.messages === this.moment) this.holdMessages();
      return true;
    };
    return this.measure('the call', () => this.row.call(this.scene, options, this.#given));
  }

  holdMessages(): void {
    const deliver = this.network.holdBack();
    this.resume = () => {
      this.resume = () => {};
      deliver();
    };
  }

  /** Runs an action that must settle. */
  measure(what: string, action: () => unknown): Promise<Ending> {
    const { clock, timers } = this.stage.cluster.world;
    const startMs = clock.nowMs();
    return new Promise((resolve) => {
      const end = (ending: Omit<Ending, 'tookMs'>): void => {
        cancel();
        resolve({ ...ending, tookMs: Math.round(clock.nowMs() - startMs) });
      };
      const cancel = timers.after(patienceMs, () => {
        this.expect(false, `${what} hangs`);
        end({});
      });
      (async () => action())().then(
        (result) => end({ result }),
        (error: ConclaveError) => end({ error }),
      );
    });
  }

  /** Returns `null` if the row has no lasting effect to look for. */
  async isApplied(): Promise<boolean | null> {
    if (this.row.effect === undefined) return null;
    return !isDeepStrictEqual(await this.row.effect(this.scene, this.#given), this.#initialState);
  }

  expect(isMet: boolean, fault: string, error?: ConclaveError): void {
    if (isMet) return;
    const moment = typeof this.moment === 'number' ? `at message ${this.moment}` : this.moment;
    const cause = error === undefined ? '' : ` (${error.code}: ${error.message})`;
    this.stage.faults.push(`${this.row.name} [${moment}]: ${fault}${cause}`);
  }
}
