import type { Random } from '@conclave/member/in-memory';
import { bounds } from '@conclave/member/src/settings.ts';
import { assertInvariant } from '../../violation.ts';
import type { MemberHost } from '../host.ts';
import { describeHost } from '../report.ts';
import { type ClientHooks, HealthyClient } from './healthy-client.ts';
import { type Cluster, inject, pickMinority, stopSlowLeader } from './minority.ts';
import type { LastingSettings } from './settings.ts';

/** Lets the first clients connect and take their locks before the faults begin. */
const warmUpMs = 2_000;
/** Further clients start during this time after that. */
const arrivalsMs = 4_000;
const earlyClients = 4;
const lateClients = 2;
const checkEveryMs = 100;

interface World extends Cluster, ClientHooks {
  readonly runUntil: (timeMs: number) => void;
}

/**
 * Runs a phase in which a minority of the members is faulty for good, and everything else is healthy. Clients must make
 * progress, and keep their sessions and locks. Returns the number of members with each fault.
 */
export function surviveLastingFaults(settings: LastingSettings, random: Random, world: World): Record<string, number> {
  const { electionMs, hosts, network, runUntil, scheduler } = world;
  const size = pickMinority(hosts, settings, random).length;
  if (size === 0) return {};
  const ttlMs = promisedTtlMs(electionMs, size);
  const faultMs = scheduler.now + warmUpMs;
  const timing = { faultMs, endMs: faultMs + arrivalsMs + ttlMs };
  const clients = Array.from({ length: earlyClients + lateClients }, (_, i) => {
    const startMs = i < earlyClients ? scheduler.now : faultMs + random.between(0, arrivalsMs);
    return new HealthyClient(`h${i + 1}`, ttlMs, { ...timing, startMs }, random.fork(`client ${i}`), world);
  });
  runUntil(faultMs);

  // Pick again, because the operator's last membership change or transfer may have completed only now.
  const minority = pickMinority(hosts, settings, random).slice(0, size);
  const counts: Record<string, number> = {};
  const faults = minority.map((host) => {
    const fault = random.pick(settings.faults);
    counts[fault] = (counts[fault] ?? 0) + 1;
    inject(fault, host, world, random);
    return `${host.id} is ${fault} ${JSON.stringify(host.slowness)}`;
  });
  if (settings.isCrowded) {
    const host = random.pick(hosts.filter((other) => other.isUp && other.isPresent && !minority.includes(other)));
    scheduler.after(random.between(0, arrivalsMs), () => crowd(host));
  }
  const describe = (): string => [`since ${Math.round(faultMs)} ms`, ...faults, ...hosts.map(describeHost)].join('; ');
  while (!clients.every(({ isDone }) => isDone)) {
    runUntil(scheduler.now + checkEveryMs);
    if (scheduler.now > faultMs + 2 * electionMs) stopSlowLeader(minority);
    for (const { loss, name, step, waitedMs } of clients) {
      assertInvariant(loss === null, 'healthy clients keep their locks', () => `${name}: ${loss}; ${describe()}`);
      assertInvariant(waitedMs < ttlMs, 'availability', () => `${name} cannot ${step}; ${describe()}`);
    }
  }
  network.heal();
  return counts;
}

/** Opens connections that never send a hello. They count until the member closes them, a few seconds later. */
function crowd(host: MemberHost): void {
  const ignore = (): void => {};
  const socket = { bufferedBytes: 0, send: ignore, pause: ignore, resume: ignore, close: ignore };
  host.enter('arrivals', () => {
    for (let count = 0; count < bounds.crowdedConnections; count++) host.member?.connectClient(socket);
  });
}

/** Returns the shortest TTL for which docs/reference/guarantees.md promises that a client keeps its locks. */
function promisedTtlMs(electionMs: number, faultyMembers: number): number {
  return Math.max(15_000, 15 * electionMs) + 5_000 * Math.max(0, faultyMembers - 2);
}
