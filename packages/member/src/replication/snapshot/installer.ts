import type { SnapshotMeta } from '@conclave/core';
import type { StateMachine } from '@conclave/state-machine';
import type { MemberContext } from '../../component.ts';
import type { Applier } from '../applier.ts';
import { loadOptions, loadState } from '../boot.ts';
import type { Checkpointer } from '../checkpointer.ts';
import type { RaftInbox } from '../raft-driver.ts';

/** The reason that clients are given while a snapshot is received or installed. */
export const installingSnapshot = 'this member is catching up from a snapshot and cannot serve requests yet';

/**
 * Replaces the state machine's contents with a received snapshot.
 *
 * `prepare` stops all use of the old state store. The persister then switches the store, and `install` loads from it.
 */
export class SnapshotInstaller {
  readonly #context: MemberContext;
  readonly #driver: RaftInbox;
  readonly #applier: Applier;
  readonly #checkpointer: Checkpointer;
  #isInstalling = false;
  #loading: Promise<void> = Promise.resolve();
  /** Incremented to invalidate the load in progress. */
  #generation = 0;
  #isStopped = false;

  constructor(context: MemberContext, driver: RaftInbox, applier: Applier, checkpointer: Checkpointer) {
    this.#context = context;
    this.#driver = driver;
    this.#applier = applier;
    this.#checkpointer = checkpointer;
  }

  get isInstalling(): boolean {
    return this.#isInstalling;
  }

  /** Resolves when the old state store can be closed. */
  async prepare(): Promise<void> {
    this.#isInstalling = true;
    this.#generation++;
    this.#applier.suspend();
    this.#context.events.unavailable(installingSnapshot);
    await this.#checkpointer.suspend();
    // An earlier snapshot may still be loading from that store.
    await this.#loading;
  }

  install(snapshot: SnapshotMeta): void {
    const generation = ++this.#generation;
    const { settings, store, timers } = this.#context;
    this.#loading = loadState(store, { ...loadOptions(settings, this.#context), timers })
      .then((loaded) => {
        if (!this.#isStopped && generation === this.#generation) this.#switchTo(loaded, snapshot);
      })
      .catch((error: unknown) => this.#context.events.failed(error));
  }

  #switchTo(loaded: StateMachine, { id, position }: SnapshotMeta): void {
    const { events, log, machine } = this.#context;
    machine.replaceWith(loaded);
    this.#isInstalling = false;
    this.#checkpointer.resume();
    log.info({ applied: position.index, revision: machine.revision }, 'installed a snapshot');
    this.#driver.push({ type: 'restored', id });
    events.snapshotInstalled(position.index);
    this.#applier.resume();
  }

  stop(): void {
    this.#isStopped = true;
  }
}
