import { DemoCluster, maxAdvanceMs } from './cluster.ts';
import type { Control } from './control.ts';
import { type Step, steps } from './steps.ts';

/** A replay of the whole story needs about 11 seconds of cluster time. */
const maxReplayMs = 60_000;

/** Leads the visitor through the steps. Any other action starts free play, where the steps no longer apply. */
export class Story {
  readonly cluster: DemoCluster;
  /** Index of the current step, or the number of steps at the end. */
  position = 0;
  phase: 'ready' | 'running' | 'free' = 'running';
  /** The explanation of the previous step. */
  outcome = '';

  /** Starts a new cluster and replays the steps before `position`. */
  static async at(position: number): Promise<Story> {
    const story = new Story(await DemoCluster.start());
    while (story.position < position) {
      if (story.cluster.nowMs > maxReplayMs) throw new Error(`step ${story.position} took over ${maxReplayMs} ms`);
      if (story.next !== undefined) story.perform(story.next);
      await story.advance(maxAdvanceMs);
    }
    return story;
  }

  private constructor(cluster: DemoCluster) {
    this.cluster = cluster;
  }

  get step(): Step | undefined {
    return this.phase === 'free' ? undefined : steps[this.position];
  }

  /** The control that the story suggests now. */
  get next(): Control | undefined {
    return this.phase === 'ready' ? this.step?.control?.(this.cluster) : undefined;
  }

  get isWaiting(): boolean {
    return this.phase === 'running' && this.step?.isWaiting?.(this.cluster) === true;
  }

  /** Looks the control up again, because a button is up to a frame old and can be clicked twice in that time. */
  perform({ name }: Control): void {
    const control = this.cluster.controls.find((current) => current.name === name);
    if (control?.isEnabled !== true) return;
    this.phase = name === this.next?.name ? 'running' : 'free';
    control.run();
  }

  async advance(ms: number): Promise<void> {
    await this.cluster.advance(ms);
    if (this.phase !== 'running' || this.step?.isDone(this.cluster) !== true) return;
    this.outcome = this.step.outcome(this.cluster);
    this.position++;
    this.phase = 'ready';
  }
}
