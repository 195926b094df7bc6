import { DemoCluster, maxAdvanceMs } from './cluster.ts';
import type { Control } from './control.ts';
import { type Condition, freePlay, type Narration, noMajority, prologue, type Step, steps } from './steps.ts';

/** A replay of the whole story needs about 12 seconds of cluster time. */
const maxReplayMs = 60_000;

/** Leads the visitor through the steps. Any other action starts free play, where the steps no longer apply. */
export class Story {
  readonly cluster: DemoCluster;
  /** Index of the current step. */
  position = 0;
  phase: 'ready' | 'running' | 'free' = 'ready';

  /** Starts a new cluster, and replays the prologue and the steps before `position`. */
  static async at(position: number): Promise<Story> {
    const story = new Story(await DemoCluster.start());
    await story.#replayUntil(({ leader }) => leader !== undefined);
    for (const { control, isDone } of [
      ...prologue,
      ...steps.slice(0, position).flatMap(({ action }) => action ?? []),
    ]) {
      control(story.cluster).run();
      await story.#replayUntil(isDone);
    }
    story.position = position;
    return story;
  }

  private constructor(cluster: DemoCluster) {
    this.cluster = cluster;
  }

  get narration(): Narration {
    if (this.phase === 'free') return this.cluster.hasMajority ? freePlay : noMajority;
    return this.#runningAction?.narration ?? this.#step.narration(this.cluster);
  }

  /** The control that the guide suggests now. In free play, it helps to restore a lost majority. */
  get next(): Control | undefined {
    if (this.phase === 'ready') return this.#step.action?.control(this.cluster);
    if (this.phase === 'running' || this.cluster.hasMajority) return undefined;
    return this.cluster.controls.find(({ label }) => label === 'Restart' || label === 'Repair');
  }

  get isWaiting(): boolean {
    return this.#runningAction?.isWaiting?.(this.cluster) === true;
  }

  /** Looks the control up again, because a button is up to a frame old and can be clicked twice in that time. */
  perform({ name }: Control): void {
    const control = this.cluster.controls.find((current) => current.name === name);
    if (control?.isEnabled !== true) return;
    this.phase = this.phase === 'ready' && name === this.next?.name ? 'running' : 'free';
    control.run();
  }

  async advance(ms: number): Promise<void> {
    await this.cluster.advance(ms);
    if (this.#runningAction?.isDone(this.cluster) !== true) return;
    this.position++;
    this.phase = 'ready';
  }

  get #step(): Step {
    return steps[this.position] as Step;
  }

  get #runningAction(): Step['action'] {
    return this.phase === 'running' ? this.#step.action : undefined;
  }

  async #replayUntil(isDone: Condition): Promise<void> {
    while (!isDone(this.cluster)) {
      if (this.cluster.nowMs > maxReplayMs) throw new Error(`the replay took over ${maxReplayMs} ms`);
      await this.cluster.advance(maxAdvanceMs);
    }
  }
}
