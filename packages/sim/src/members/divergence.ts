import { demoteMember } from '@conclave/client/admin';
import { membersOf } from '@conclave/core';
import { ConclaveError } from '@conclave/formats';
import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import { assertInvariant } from '../violation.ts';
import type { ClientProcess } from './client-process.ts';
import type { MemberHost } from './host.ts';
import { describeHost } from './report.ts';

/** The promised time from a wrong write until its member stops serving. */
const detectionMs = 5_000;
/** Time for which the bystander is down or lags. It is longer than the digests in one report reach back. */
const troubleMs = 6_000;
/** Time for the bystander to catch up and be compared. */
const recoveryMs = 8_000;
const checkEveryMs = 100;
/** Writes that a member misses while it is down. With a short log, it then needs a snapshot. */
const missedWrites = 30;

/** What happens meanwhile to another voter, which could have decided the disagreement. */
const troubles = ['none', 'none', 'down', 'returning', 'lagging'] as const;

interface World {
  readonly scheduler: VirtualScheduler;
  readonly hosts: readonly MemberHost[];
  readonly electionMs: number;
  readonly client: ClientProcess;
  readonly runUntil: (timeMs: number) => void;
}

/**
 * Runs a phase in which one member applies a write differently, in a busy or a quiet cluster. That member must stop
 * serving, and a healthy majority must keep serving. `MemberHost` checks that no other member gets its state or stops.
 */
export class DivergencePhase {
  readonly counts = { mutated: 0, leaders: 0, learners: 0, quarantined: 0, disputed: 0 };
  readonly #random: Random;
  #writes = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  run(world: World): void {
    const random = this.#random;
    const { runUntil, scheduler } = world;
    if (random.chance(0.3)) this.#demote(random.pick(world.hosts), world);
    // All members have just started together. Their reports must not stay in step.
    for (const host of world.hosts) host.pause(random.between(1_000, 2_000));
    runUntil(scheduler.now + 2_000 + 3 * world.electionMs);

    const leader = world.hosts.find(({ isLeader }) => isLeader);
    const configuration = leader?.member?.raft.configuration;
    if (leader === undefined || configuration === undefined) return;
    const running = world.hosts.filter(({ id, isUp }) => isUp && membersOf(configuration).includes(id));
    const learners = running.filter(({ id }) => !configuration.voters.includes(id));
    const victim = random.pick([leader, random.pick(running), ...learners]);
    const witnesses = running.filter((host) => host !== victim && configuration.voters.includes(host.id));
    // A sole voter is right by definition.
    if (witnesses.length === 0) return;
    const majority = Math.floor(configuration.voters.length / 2) + 1;
    const canSpareOne = witnesses.length + Number(!learners.includes(victim)) > majority;
    const bystander = random.pick(witnesses);
    const trouble = canSpareOne && bystander !== leader ? random.pick(troubles) : 'none';
    this.#begin(trouble, bystander, world);

    const endMs = this.#mutate(victim, world) + detectionMs + (trouble === 'none' ? 0 : troubleMs + recoveryMs);
    this.counts.leaders += Number(victim === leader);
    this.counts.learners += Number(learners.includes(victim));
    if (trouble === 'returning') bystander.recover();
    scheduler.after(troubleMs, () => this.#end(bystander));
    const mustServe = trouble === 'none' && witnesses.length >= majority ? witnesses : [];
    this.#observe(victim, mustServe, endMs, world);

    const informed = witnesses.filter(({ member }) => (member?.applied ?? 0) >= (victim.divergedAt?.index ?? 0));
    const isSettled = informed.length < majority || (!victim.isUp && !informed.some(({ isDisputed }) => isDisputed));
    assertInvariant(isSettled, 'a majority decides', () => describe(victim, world));
    this.counts[victim.isUp ? 'disputed' : 'quarantined']++;
  }

  #demote({ id }: MemberHost, { client, runUntil, scheduler }: World): void {
    client.process.spawn(async () => demoteMember(await client.client(), id).catch(ignoreRefusal));
    runUntil(scheduler.now + 2_000);
  }

  #begin(trouble: (typeof troubles)[number], bystander: MemberHost, world: World): void {
    if (trouble === 'lagging') bystander.slowness.entriesMs = troubleMs;
    if (trouble !== 'down' && trouble !== 'returning') return;
    bystander.lose();
    this.#write(world, missedWrites, 0);
    world.runUntil(world.scheduler.now + 2_000);
  }

  #end(bystander: MemberHost): void {
    bystander.slowness.entriesMs = 0;
    if (bystander.isLost) bystander.recover();
  }

  /** Starts the writes, and returns the time at which the victim has applied one differently. */
  #mutate(victim: MemberHost, world: World): number {
    const { runUntil, scheduler } = world;
    victim.misapplyNextWrite();
    // The second write of a quiet cluster overwrites the wrong one before a digest is due.
    const [count, pauseMs] = this.#random.pick([
      [1, 0],
      [2, 0],
      [20, 400],
      [400, 20],
    ] as const);
    this.#write(world, count, pauseMs);
    // The writer may be connected to the bystander, and open its session with that member's lag.
    const deadlineMs = scheduler.now + troubleMs + recoveryMs;
    while (victim.divergedAt === null) {
      assertInvariant(scheduler.now < deadlineMs, 'liveness', () => `no write is applied: ${describe(victim, world)}`);
      runUntil(scheduler.now + 1);
    }
    this.counts.mutated++;
    return victim.divergedAt.timeMs;
  }

  #write({ client }: World, count: number, pauseMs: number): void {
    client.process.spawn(async () => {
      const sdk = await client.client();
      for (let written = 0; written < count && !client.isClosed; written++) {
        await sdk.put('divergence', `${++this.#writes}`).catch(ignoreRefusal);
        if (!client.isClosed) await client.process.sleep(pauseMs);
      }
    });
  }

  #observe(victim: MemberHost, mustServe: readonly MemberHost[], endMs: number, world: World): void {
    const { runUntil, scheduler } = world;
    const detectedByMs = (victim.divergedAt?.timeMs ?? 0) + detectionMs;
    while (scheduler.now < endMs) {
      runUntil(scheduler.now + checkEveryMs);
      const isDetected = !victim.isUp || victim.isDisputed || scheduler.now < detectedByMs;
      assertInvariant(isDetected, 'divergence is detected', () => describe(victim, world));
      assertInvariant(!mustServe.some(({ isDisputed }) => isDisputed), 'a majority decides', () =>
        describe(victim, world),
      );
    }
  }
}

function ignoreRefusal(error: unknown): void {
  if (!ConclaveError.is(error)) throw error;
}

function describe({ divergedAt, id }: MemberHost, { hosts }: World): string {
  const states = hosts.map((host) => `${describeHost(host)}${host.isDisputed ? ' disputed' : ''}`);
  return [`member ${id} diverged at ${JSON.stringify(divergedAt)}`, ...states].join('; ');
}
