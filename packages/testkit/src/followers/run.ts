// Processes that follow one document while it changes all the time, and the cluster loses its leader, restarts members and falls apart in turn.
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { monotonicNs } from '../history/recorder.ts';
import { Network, partition } from '../nemesis/network.ts';
import { temporaryDirectory } from '../processes/temporary-directory.ts';
import { TestCluster, waitTimeoutMs } from '../processes/test-cluster.ts';
import { type Delays, delaysOf, type Span } from './delays.ts';
import { Follower } from './follower.ts';
import { judge } from './judge.ts';
import { type Blow, blowsOf, faults } from './plan.ts';
import { Writer } from './writer.ts';

export interface FollowersOptions {
  readonly seed: number;
  /** The three faults come at least once each, also when that takes longer. */
  readonly seconds: number;
  readonly processes: number;
}

export interface FollowersReport {
  readonly options: FollowersOptions;
  /** What is wrong with what the processes saw; empty: nothing. */
  readonly failures: readonly string[];
  readonly versions: number;
  readonly invalidVersions: number;
  readonly blows: readonly (Blow & {
    /** That the member had then, the writer's included. */
    readonly clients: number;
    /** Until every process had seen a version that was written after it; a member that was killed or cut off was still away then. */
    readonly followedAgainMs: number;
  })[];
  readonly delays: Delays;
  /** Of the machine, over the last minute: delays mean little without it. */
  readonly loadAverage: number;
}

/** Between two blows nothing is broken for so long. */
const quietMs = 1_000;

export async function runFollowers(options: FollowersOptions): Promise<FollowersReport> {
  const { processes, seconds, seed } = options;
  await using cluster = await TestCluster.start({ proxied: 'everything' });
  const endpoints = cluster.ids.map((id) => cluster.urlsOf(id)[0]);
  await using writer = await Writer.start(endpoints, seed);
  using directory = temporaryDirectory();
  const followers = Array.from({ length: processes }, (_, at) => {
    const name = `follower ${at + 1}`;
    return new Follower(name, { endpoints, sightings: join(directory.path, `${at + 1}.jsonl`) });
  });
  await using _followers = {
    [Symbol.asyncDispose]: async () => {
      await Promise.all(followers.map(async (one) => one[Symbol.asyncDispose]()));
    },
  };
  const allReached = async (revision: number): Promise<void> => {
    await Promise.all(followers.map(async (one) => one.reached(revision)));
  };
  await allReached(writer.revision);
  writer.begin();

  const quiet: Span[] = [];
  const rest = async (): Promise<void> => {
    await allReached(await writer.next());
    const fromNs = monotonicNs();
    await pause(quietMs);
    quiet.push({ fromNs, toNs: monotonicNs() });
  };
  const blows: FollowersReport['blows'][number][] = [];
  const plan = blowsOf(seed);
  const untilMs = performance.now() + 1_000 * seconds;
  await rest();
  while (blows.length < faults.length || performance.now() < untilMs) {
    const blow = plan.next().value;
    const member = await victim(cluster, blow);
    const clients = clientsOf(cluster, member);
    const beganMs = performance.now();
    const undo = await strike(cluster, member, blow);
    await allReached(await writer.next());
    blows.push({ ...blow, clients, followedAgainMs: performance.now() - beganMs });
    await undo();
    await rest();
  }
  const [loadAverage = 0] = loadavg();
  const written = await writer.end();
  await allReached(writer.revision);
  const seen = await Promise.all(followers.map(async (one) => ({ name: one.name, sightings: await one.end() })));
  return {
    options,
    failures: seen.flatMap(({ name, sightings }) => judge(written, sightings).map((wrong) => `${name}: ${wrong}`)),
    versions: written.length,
    invalidVersions: written.filter(({ isValid }) => !isValid).length,
    blows,
    delays: delaysOf(
      written,
      seen.map(({ sightings }) => sightings),
      quiet,
    ),
    loadAverage,
  };
}

function clientsOf(cluster: TestCluster, member: number): number {
  return cluster.clientProxies.get(member)?.connections ?? 0;
}

/** Of two followers the one that more clients would miss. */
async function victim(cluster: TestCluster, { fault, ofLeader }: Blow): Promise<number> {
  const leader = await cluster.leader();
  if (fault === 'leader killed' || ofLeader) return leader;
  const followers = cluster.ids.filter((id) => id !== leader);
  return followers.toSorted((a, b) => clientsOf(cluster, b) - clientsOf(cluster, a))[0] ?? leader;
}

/** Answers what makes the cluster whole again. */
async function strike(
  cluster: TestCluster,
  member: number,
  { fault, withClients }: Blow,
): Promise<() => Promise<void>> {
  const ready = async (): Promise<void> => cluster.ready(member);
  switch (fault) {
    case 'leader killed':
      await cluster.kill(member);
      return async () => {
        cluster.run(member);
        await ready();
      };
    case 'member restarted':
      cluster.member(member).signal('SIGTERM');
      await cluster.member(member).waitForExit(waitTimeoutMs);
      cluster.run(member);
      return ready;
    case 'partition': {
      const others = cluster.ids.filter((id) => id !== member);
      const weather = { cut: true };
      const doors = (['forward', 'backward'] as const).map((direction) => ({ clientsOf: member, direction, weather }));
      const heal = new Network(cluster).impose([...partition([member], others), ...(withClients ? doors : [])]);
      return async () => {
        heal();
        await ready();
      };
    }
  }
}
