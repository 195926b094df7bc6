import { createHmac } from 'node:crypto';
import { DamagedMember, type DamagedMemberSettings } from '@conclave/member';
import { fakeSignatures, type Random, type VirtualScheduler } from '@conclave/member/in-memory';
import type { Damage, RepairMarker, RepairStore, Roster } from '@conclave/storage';
import type { MemberHost } from '../host.ts';
import { joinCrypto } from '../join-crypto.ts';
import type { Microtasks } from '../microtasks.ts';

/** What a server starts with. */
export interface Directory {
  readonly damage: Damage;
  /** The key with which the server appears in TLS. */
  readonly key: string;
  readonly credentials: DamagedMemberSettings['credentials'];
}

export interface ServerWorld {
  readonly scheduler: VirtualScheduler;
  readonly microtasks: Microtasks;
  readonly random: Random;
  readonly fail: (error: unknown) => void;
  readonly print: ((line: string) => void) | null;
  /** Returns whether the process dies during a step. */
  readonly crashesAt: (step: Step) => boolean;
  readonly onFilesMoved: (server: DamagedServer) => void;
  /** Starts the member that a finished repair has left in the directory. */
  readonly startSuccessor: (server: DamagedServer, roster: Roster, joinSecret: Uint8Array) => void;
}

export type Step = Exclude<keyof RepairStore, 'findObstacle'>;

const maxStepMs = 50;
const maxRestartMs = 500;

/** A process that asks for a repair at the address of `host`. It runs the real `DamagedMember`. */
export class DamagedServer {
  readonly host: MemberHost;
  readonly directory: Directory;
  /** `null` while the process is down, and after it has ended. */
  process: DamagedMember | null = null;
  /** Every join secret that the server has ever stored. */
  readonly joinSecrets: Uint8Array[] = [];
  readonly #world: ServerWorld;
  #marker: RepairMarker | null = null;
  #roster: Roster | null = null;
  #hasOldFiles = true;
  #isEnded = false;

  constructor(host: MemberHost, directory: Directory, world: ServerWorld) {
    this.host = host;
    this.directory = directory;
    this.#world = world;
  }

  get isEnded(): boolean {
    return this.#isEnded;
  }

  /** Continues from what is on disk, like `startOrRepair`. */
  start(): void {
    if (this.#isEnded) return;
    const { fail, microtasks, print, random, scheduler, startSuccessor } = this.#world;
    const roster = this.#roster;
    if (roster !== null && roster.joinSecret !== null && this.#marker === null && !this.#hasOldFiles) {
      this.end();
      return startSuccessor(this, roster, roster.joinSecret);
    }
    const log = (fields: object, message: string): void =>
      print?.(`${scheduler.now.toFixed(3).padStart(11)}  damaged ${this.host.id} ${message} ${JSON.stringify(fields)}`);
    this.process = new DamagedMember(
      {
        damage: this.directory.damage,
        marker: this.#marker,
        credentials: roster === null ? this.directory.credentials : { roster },
        isOwnCluster: () => true,
        peerUrl: this.host.peerUrl,
        release: '',
        isEnabled: true,
      },
      {
        clock: { nowMs: () => scheduler.now, wallMs: () => scheduler.now },
        ...joinCrypto,
        hmac: (secret, message) => createHmac('sha256', secret).update(message).digest(),
        verify: fakeSignatures(this.directory.key).verify,
        log: { info: log, warn: log, error: log },
        store: this.#store,
        randomBytes: (length) => random.source().bytes(length),
      },
    );
    microtasks.touch();
    this.process.repair().then(() => this.start(), fail);
  }

  crash(): void {
    if (this.process === null) return;
    this.process = null;
    this.#world.scheduler.after(this.#world.random.between(0, maxRestartMs), () => this.start());
  }

  end(): void {
    this.#isEnded = true;
    this.process = null;
  }

  readonly #store: RepairStore = {
    findObstacle: async () => null,
    saveMarker: async (marker) =>
      this.#step('saveMarker', () => {
        this.#marker = marker;
        this.joinSecrets.push(marker.joinSecret);
      }),
    saveRoster: async (roster) => this.#step('saveRoster', () => (this.#roster = roster)),
    keepDamagedFiles: async () =>
      this.#step('keepDamagedFiles', () => {
        this.#hasOldFiles = false;
        this.#world.onFilesMoved(this);
      }),
    removeMarker: async () => this.#step('removeMarker', () => (this.#marker = null)),
  };

  /** A step during which the process dies may or may not take effect, and never resolves. */
  async #step(step: Step, apply: () => void): Promise<void> {
    const { crashesAt, microtasks, random, scheduler } = this.#world;
    const { process } = this;
    await new Promise<void>((resolve) => {
      scheduler.after(random.between(0, maxStepMs), () => {
        if (process === null || this.process !== process) return;
        const isFatal = crashesAt(step);
        if (!isFatal || random.chance(0.5)) apply();
        if (isFatal) return this.crash();
        microtasks.touch();
        resolve();
      });
    });
  }
}
