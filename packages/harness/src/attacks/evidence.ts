// Checks that an attack reaches its target. Members would also survive an attack that a protocol change has broken.
import type { ProcessCluster } from '../processes/process-cluster.ts';
import { waitFor } from '../processes/wait-for.ts';
import type { Attack, Evidence } from './attack.ts';
import type { Attacker } from './attacker.ts';

const timeoutMs = 60_000;

/** Evidence, with functions that measure it on each member or at the attacker. */
interface Probe {
  readonly name: string;
  readonly goal: number;
  readonly read: () => Promise<readonly number[]> | readonly number[];
}

/**
 * Call this before the attack. Returns a function that waits until each piece of its evidence has appeared. Other
 * clients must stay away until then, because their requests move the same metrics.
 */
export async function expectEvidence(
  cluster: ProcessCluster,
  attacker: Attacker,
  { evidence, name: attack }: Attack,
): Promise<() => Promise<void>> {
  const probes = await Promise.all(evidence.map(async (piece) => createProbe(cluster, attacker, piece)));
  const waitForGoal = async ({ goal, name, read }: Probe): Promise<void> => {
    let values: readonly number[] = [];
    await waitFor(
      async () => (values = await read()).some((value) => value >= goal),
      timeoutMs,
      () =>
        `${attack} has not reached its target: ${name} is ${values.join(', ')}, expected at least ${goal}. ` +
        `The attacker counted ${JSON.stringify(attacker.counts)}\n${cluster.output()}`,
    );
  };
  return async () => void (await Promise.all(probes.map(waitForGoal)));
}

async function createProbe(cluster: ProcessCluster, attacker: Attacker, evidence: Evidence): Promise<Probe> {
  if ('received' in evidence) {
    const { received, times = 1 } = evidence;
    return { name: `the count of "${received}"`, goal: times, read: () => [attacker.counts[received] ?? 0] };
  }
  if ('logged' in evidence) {
    const readLines = () => cluster.ids.flatMap((id) => cluster.member(id).lines);
    const earlier = new Set(readLines());
    const read = () => [readLines().filter((line) => !earlier.has(line) && evidence.logged.test(line.text)).length];
    return { name: `the count of log lines with ${evidence.logged}`, goal: 1, read };
  }
  if ('counter' in evidence) {
    const { counter, risesBy } = evidence;
    const before = await readMetric(cluster, counter);
    const read = async () => (await readMetric(cluster, counter)).map((value, index) => value - (before[index] ?? 0));
    return { name: `the increase of ${counter}`, goal: risesBy, read };
  }
  const { gauge, reaches } = evidence;
  const read = async () => readMetric(cluster, gauge);
  await waitFor(
    async () => (await read()).every((value) => value < reaches),
    timeoutMs,
    () => `${gauge} is at least ${reaches} before the attack`,
  );
  return { name: gauge, goal: reaches, read };
}

/** Returns the value of a series on each member, or 0 where it does not exist yet. */
async function readMetric({ endpoints }: ProcessCluster, series: string): Promise<number[]> {
  return Promise.all(
    endpoints.map(async (endpoint) => {
      const page = await (await fetch(`${endpoint.replace('ws:', 'http:')}/metrics`)).text();
      const sample = page.split('\n').find((line) => line.startsWith(`${series} `));
      return Number(sample?.slice(series.length) ?? 0);
    }),
  );
}
