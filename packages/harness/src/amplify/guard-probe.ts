// Looks for a way past the leader's memory guard, for a principal that has taken its share and cannot write keys.
import { putShare } from '@conclave/member/src/replication/state-capacity.ts';
import { Attacker, sample } from './attacker.ts';
import { roundLength } from './cost-probe.ts';
import { MeasuredMember, type MemberOptions } from './measured-member.ts';
import type { Shape } from './operations.ts';

/** The documented reserve (docs/internals/overload.md#the-state). A principal that may only read gets none of it. */
const reserveShares = { holder: 0.1, reader: 0 };
/** A reader has nothing that could pay for its first requests, so a few are enough. */
const firstLengths = { holder: 64, reader: 8 };
/** With less growth per request, the rounds would not reach the limit. */
const minGrowthBytes = 32;
const maxRounds = 9;
/** After a larger change of the state, the principal returns to just below its share. */
const maxDriftBytes = 32_768;
const stepSessions = 32;
/** Sessions expire after five minutes, so the member is replaced before that. */
const maxProbes = 150;

const mib = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(1)} MiB`;

export class GuardProbe implements AsyncDisposable {
  /** Describes what the sessions of a reader have added, or `null`. */
  problem: string | null = null;
  /** Whether the member must be replaced before the next shape. */
  isSpent = false;
  /** By how much the last shape has left the state above the share. */
  excessBytes = 0;
  readonly #member: MeasuredMember;
  readonly #attacker: Attacker;
  readonly #principal: keyof typeof reserveShares;
  #shareBytes = 0;
  #liveBytes = 0;
  #approachedBytes = 0;
  #sessions = 0;
  #probes = 0;

  private constructor(member: MeasuredMember, principal: keyof typeof reserveShares) {
    this.#member = member;
    this.#principal = principal;
    this.#attacker = new Attacker(member, principal);
  }

  static async start(options: MemberOptions, principal: keyof typeof reserveShares): Promise<GuardProbe> {
    const member = await MeasuredMember.start(options);
    const probe = new GuardProbe(member, principal);
    // The bystander's key must not count as growth.
    await member.findRefusal();
    await probe.#attacker.takeShare();
    probe.#shareBytes = (await member.charge()).liveBytes;
    probe.#sessions = probe.#attacker.stockedSessions;
    if (principal === 'reader' && probe.#sessions > 0)
      probe.problem = `a reader fills ${mib(probe.#shareBytes)} with ${probe.#sessions} sessions`;
    await probe.#approachShare();
    return probe;
  }

  get output(): string {
    return this.#member.output;
  }

  /** Repeats the shape for as long as the state grows. Returns what is wrong then, or `null`. */
  async run(shape: Shape): Promise<string | null> {
    const startBytes = this.#liveBytes;
    const firstLength = Math.min(sample(shape).batchLength, firstLengths[this.#principal]);
    let [requests, limitBytes] = [0, 0];
    for (let round = 0, isGrowing = true; isGrowing && round < maxRounds; round++) {
      const length = round === 0 ? firstLength : roundLength(shape) * 2 ** (round - 1);
      // The locks that a shape needs would otherwise keep the state growing.
      await this.#attacker.repeat(shape, length, round === 0);
      requests += length;
      const { capacityBytes, liveBytes } = await this.#member.charge();
      limitBytes = this.#shareBytes + capacityBytes * reserveShares[this.#principal];
      isGrowing = liveBytes - this.#liveBytes > length * minGrowthBytes && liveBytes < capacityBytes * putShare;
      this.#liveBytes = liveBytes;
    }
    const liveBytes = this.#liveBytes;
    this.excessBytes = Math.max(0, liveBytes - Math.max(startBytes, this.#shareBytes));
    const refusal = await this.#member.findRefusal();
    if (liveBytes <= limitBytes && refusal === null) {
      if (Math.abs(liveBytes - this.#approachedBytes) > maxDriftBytes) await this.#approachShare();
      this.isSpent = ++this.#probes === maxProbes || this.#attacker.stockedSessions < this.#sessions / 4;
      return null;
    }
    this.isSpent = true;
    const growth = `${requests} requests of a ${this.#principal} took the state to ${mib(liveBytes)}`;
    return `${growth}, and its limit is ${mib(limitBytes)}${refusal === null ? '' : `. Others cannot ${refusal}`}`;
  }

  async #approachShare(): Promise<void> {
    await this.#attacker.takeShare(stepSessions);
    await this.#attacker.dropBelowShare(stepSessions);
    this.#liveBytes = (await this.#member.charge()).liveBytes;
    this.#approachedBytes = this.#liveBytes;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#attacker[Symbol.dispose]();
    await this.#member[Symbol.asyncDispose]();
  }
}
