import { setTimeout as pause } from 'node:timers/promises';

/** Limits the unknown outcomes during an outage, each of which makes the linearizability search larger. */
const backoffMs = 100;
/** A client also moves without a reason, so that it returns to a member that is cut off or has recovered. */
const moveProbability = 0.05;

/** Chooses the member for each call of a client that does not retry. */
export class Failover<Member> {
  readonly #members: readonly Member[];
  #index: number;

  constructor(members: readonly Member[]) {
    this.#members = members;
    this.#index = Math.floor(Math.random() * members.length);
  }

  /** Sends one call. If it fails, the next call goes to the next member. */
  async call<Result>(send: (member: Member) => Promise<Result>): Promise<Result> {
    if (Math.random() < moveProbability) this.#index++;
    try {
      return await send(this.#members[this.#index % this.#members.length] as Member);
    } catch (error) {
      this.#index++;
      await pause(backoffMs);
      throw error;
    }
  }
}
