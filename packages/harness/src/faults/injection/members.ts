// Process and disk faults. A member has at most one of them at a time.
import type { HistoryRandom } from '../../history/testing/random.ts';
import { type ProcessCluster, waitTimeoutMs } from '../../processes/process-cluster.ts';
import type { SmallDisk } from '../../processes/small-disk.ts';

/** The member that a fault prefers. The busiest follower is the one with the most client connections. */
export type Target = 'leader' | 'busiest follower' | 'any';

/** A fault that is in effect. */
export interface Injection {
  /** Description for the event log. */
  readonly detail: string;
  /** Absent if there is nothing to undo. */
  readonly heal?: () => Promise<void> | void;
}

const diskFullExitCode = 3;

export class Members {
  readonly #cluster: ProcessCluster;
  readonly #disks: ReadonlyMap<number, SmallDisk>;
  readonly #faulted = new Set<number>();
  /** Members whose disk was filled in this round. Only they may exit by themselves. */
  readonly #hadFullDisk = new Set<number>();

  constructor(cluster: ProcessCluster, disks: ReadonlyMap<number, SmallDisk>) {
    this.#cluster = cluster;
    this.#disks = disks;
  }

  /** Members that are running and have no process or disk fault. */
  get healthy(): number[] {
    return this.#cluster.ids.filter((id) => !this.#faulted.has(id) && this.#cluster.isRunning(id));
  }

  /** Members whose disk can be filled. */
  get withDisk(): number[] {
    return [...this.#disks.keys()];
  }

  /** Returns the target if it is a healthy candidate, otherwise a random one, or `null` if there is none. */
  async select(
    target: Target,
    random: HistoryRandom,
    candidates: readonly number[] = this.healthy,
  ): Promise<number | null> {
    const leader = target === 'any' ? null : await this.#cluster.leaderAmong(this.healthy);
    const ids = this.healthy.filter((id) => candidates.includes(id));
    if (target === 'busiest follower') return this.sortByClients(ids).find((id) => id !== leader) ?? null;
    return ids.length === 0 ? null : (ids.find((id) => id === leader) ?? random.pick(ids));
  }

  /** Sorts members by their number of client connections, in descending order. */
  sortByClients(ids: readonly number[]): number[] {
    const countClients = (id: number): number => this.#cluster.clientProxies.get(id)?.connections ?? 0;
    return ids.toSorted((a, b) => countClients(b) - countClients(a));
  }

  async kill(ids: readonly number[]): Promise<Injection | null> {
    if (ids.length === 0) return null;
    for (const id of ids) this.#faulted.add(id);
    await this.#cluster.kill(...ids);
    return { detail: `member ${ids.join(', ')}`, heal: () => this.#restart(...ids) };
  }

  pause(id: number): Injection {
    this.#faulted.add(id);
    const paused = this.#cluster.pause(id);
    const heal = (): void => {
      paused[Symbol.dispose]();
      this.#faulted.delete(id);
    };
    return { detail: `member ${id}`, heal };
  }

  /** Sends SIGTERM. The member must exit with code 0 regardless of faults elsewhere. */
  async terminate(id: number): Promise<Injection> {
    this.#faulted.add(id);
    const child = this.#cluster.member(id);
    // A member that is still starting may not have installed its signal handler yet.
    const mayBeStarting = !(await this.#cluster.isReady(id));
    child.signal('SIGTERM');
    const heal = async (): Promise<void> => {
      const { code, signal } = await child.waitForExit(waitTimeoutMs);
      const isExpected = code === 0 || this.#hadFullDisk.has(id) || (mayBeStarting && signal === 'SIGTERM');
      if (!isExpected) throw this.#unexpectedExit(id);
      this.#restart(id);
    };
    return { detail: `member ${id}`, heal };
  }

  fillDisk(id: number): Injection | null {
    const disk = this.#disks.get(id);
    if (disk === undefined) return null;
    this.#faulted.add(id);
    this.#hadFullDisk.add(id);
    this.#cluster.member(id).expectExit();
    disk.fill();
    const heal = (): void => {
      disk.free();
      this.#faulted.delete(id);
    };
    return { detail: `member ${id}`, heal };
  }

  /** Restarts members that exited because of a full disk. Throws if one has exited for any other reason. */
  supervise(): void {
    for (const id of this.#cluster.ids) {
      if (this.#faulted.has(id) || this.#cluster.isRunning(id)) continue;
      const isExpected = this.#hadFullDisk.has(id) && this.#cluster.member(id).end?.code === diskFullExitCode;
      if (!isExpected) throw this.#unexpectedExit(id);
      this.#restart(id);
    }
  }

  async areAllReady(): Promise<boolean> {
    return (await Promise.all(this.#cluster.ids.map(async (id) => this.#cluster.isReady(id)))).every(Boolean);
  }

  endRound(): void {
    this.#hadFullDisk.clear();
  }

  #restart(...ids: readonly number[]): void {
    for (const id of ids) {
      const child = this.#cluster.run(id);
      if (this.#hadFullDisk.has(id)) child.expectExit();
      this.#faulted.delete(id);
    }
  }

  #unexpectedExit(id: number): Error {
    const child = this.#cluster.member(id);
    const status = child.end?.signal ?? `code ${child.end?.code}`;
    return new Error(`member ${id} exited unexpectedly with ${status}\n${child.output()}`);
  }
}
