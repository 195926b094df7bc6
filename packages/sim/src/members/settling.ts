import { emptyConfiguration, membersOf } from '@conclave/core';
import { memberBounds } from '@conclave/member';
import type { VirtualScheduler } from '@conclave/member/in-memory';
import { assertInvariant } from '../violation.ts';
import type { Checkers } from './checkers.ts';
import type { ClientProcess } from './client-process.ts';
import type { MemberHost } from './host.ts';
import type { Oracle } from './oracle.ts';
import { describeHost } from './report.ts';

/** Recovery may take this many election timeouts, plus `healingClientsMs` for client timeouts and TTLs. */
const healingElections = 60;
const healingClientsMs = 20_000;
/** Longer than the SDK takes to close. */
const closingMs = 3_000;

interface World {
  readonly hosts: readonly MemberHost[];
  readonly clients: readonly ClientProcess[];
  readonly oracle: Oracle;
  readonly checkers: Checkers;
  readonly scheduler: VirtualScheduler;
  readonly electionMs: number;
  readonly runUntil: (timeMs: number) => void;
}

/**
 * Runs until `isDone` holds, the clients are idle, and every member has applied what was committed by then. The
 * members need not reach the same index: with lease checkpoints, distant followers can always be one entry behind.
 * Fails `invariant` if that takes too long, with a message that begins with `context`.
 */
export function runUntilSettled(
  world: World,
  invariant: string,
  context: () => readonly string[],
  isDone: () => boolean,
): void {
  const { electionMs, hosts, oracle, runUntil, scheduler } = world;
  const deadline = scheduler.now + healingElections * electionMs + healingClientsMs;
  let idleIndex: number | null = null;
  for (;;) {
    idleIndex = isDone() && areClientsIdle(world) ? (idleIndex ?? oracle.index) : null;
    const isCaughtUp = idleIndex !== null && haveAllApplied(hosts, idleIndex);
    if (isCaughtUp && presentHosts(hosts).every(({ member }) => member?.stats.counts.pending === 0)) return;
    // A forwarded write whose response was dropped waits for its deadline, if sending it again could apply it twice.
    const isInTime = scheduler.now < deadline + (isCaughtUp ? memberBounds.defaultDeadlineMs : 0);
    assertInvariant(isInTime, invariant, () => [...context(), ...describe(world)].join('; '));
    runUntil(scheduler.now + electionMs / 2);
  }
}

/** Closes the clients, and checks that they leak no timers or connections. */
export function closeClients(
  clients: World['clients'],
  scheduler: VirtualScheduler,
  runUntil: World['runUntil'],
): void {
  const open = new Set(clients);
  for (const client of clients) {
    client.process.spawn(async () => {
      await client.close();
      open.delete(client);
    });
  }
  runUntil(scheduler.now + closingMs);
  for (const client of clients) {
    const { timersRunning } = client.process;
    const isClean = !open.has(client) && timersRunning === 0 && !client.hasConnection;
    assertInvariant(
      isClean,
      'clients close',
      () => `${client.name}: closed=${!open.has(client)}, connected=${client.hasConnection}, timers=${timersRunning}`,
    );
  }
}

function areClientsIdle({ checkers, clients }: World): boolean {
  const isWaiting = clients.some(({ pending, intents }) => pending + intents > 0);
  return !isWaiting && checkers.history.isEmpty && checkers.watches.isComplete;
}

function haveAllApplied(hosts: readonly MemberHost[], index: number): boolean {
  return presentHosts(hosts).every(({ member }) => member !== null && member.applied >= index);
}

/** Returns the cluster's members according to the most advanced host, excluding lost machines. */
function presentHosts(hosts: readonly MemberHost[]): MemberHost[] {
  const newest = hosts.toSorted((a, b) => (b.member?.applied ?? -1) - (a.member?.applied ?? -1))[0];
  const members = membersOf(newest?.member?.raft.configuration ?? emptyConfiguration);
  return hosts.filter(({ id, isLost }) => members.includes(id) && !isLost);
}

function describe({ checkers, clients, hosts, oracle }: World): string[] {
  return [
    ...hosts.map(describeHost),
    `history ends at ${oracle.index}`,
    ...clients.map(({ name, pending, intents }) => `${name} has ${pending} calls, ${intents} intents`),
    `watches complete: ${checkers.watches.isComplete}`,
    checkers.history.describe(),
  ];
}
