import { maxAdvanceMs } from './cluster.ts';
import { Story } from './story.ts';

/** The speed at which the story skips a long wait. */
const fastForwardSpeed = 2;
/** A slow device catches up on this much real time per frame. A hidden tab gets no frames, and loses the rest. */
export const maxFrameMs = 500;

/** Turns the visitor's time into cluster time. */
export class Player {
  /** `null` until the first frame. */
  story: Story | null = null;
  /** Milliseconds of cluster time per real millisecond. */
  speed: number = 1 / 5;
  isPaused = false;
  #requestedStep: number | null = 0;

  /** Replaces the cluster with one that is about to take this step of the story, from the next frame on. */
  goTo(step: number): void {
    this.#requestedStep = step;
    this.isPaused = false;
  }

  get isFastForwarding(): boolean {
    return this.story?.isWaiting === true && !this.isPaused;
  }

  /** Plays one frame. */
  async advance(realMs: number): Promise<void> {
    const step = this.#requestedStep;
    this.#requestedStep = null;
    if (step !== null) this.story = await Story.at(step);
    let leftMs = this.isPaused ? 0 : Math.min(Math.max(realMs, 0), maxFrameMs);
    do {
      const speed = this.isFastForwarding ? fastForwardSpeed : this.speed;
      const ms = Math.min(leftMs, maxAdvanceMs / speed);
      await this.story?.advance(ms * speed);
      leftMs -= ms;
    } while (leftMs > 0);
  }
}
