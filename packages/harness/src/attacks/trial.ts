// Runs one attack and measures its effect on the cluster.
import { ConclaveError, connect } from '@conclave/client';
import type { ProcessCluster } from '../processes/process-cluster.ts';
import { waitFor } from '../processes/wait-for.ts';
import type { MemberPorts } from './attack.ts';
import type { Attacker, Counts } from './attacker.ts';
import { resetPeak, residentMemory } from './resident-memory.ts';

/** A loopback address that differs from the ordinary client's. */
export const hostileAddress = '127.0.0.66';

export interface TrialOptions {
  readonly attack: string;
  /** Source address of the attack. */
  readonly localAddress?: string;
}

export interface Trial<T> {
  /** Return value of `work`. */
  readonly result: T;
  readonly counts: Counts;
  /** Highest resident memory of any member before the attack. */
  readonly restingBytes: number;
  /** Highest resident memory of any member during the attack. */
  readonly peakBytes: number;
  /** Elections during the attack, or `null` if the term could not be read. */
  readonly elections: number | null;
  /** Members that exited, each with its exit status. */
  readonly ended: readonly string[];
}

/** A member that exceeds this is killed, so that a successful attack cannot exhaust the machine's memory. */
const killAboveBytes = 2_000_000_000;
const watchIntervalMs = 50;
/** Time limit for the attack's first connection. */
const beginTimeoutMs = 30_000;

/** Few enough keys to fit into one list response. */
const storedKeys = 500;
const storedValue = 'x'.repeat(2_000);

/** Writes 1 MB of small values for the attacks to read. */
export async function fillStore(cluster: Pick<ProcessCluster, 'connect'>): Promise<void> {
  await using client = await cluster.connect();
  const keys = Array.from({ length: storedKeys }, (_, index) => `stored/${index}`);
  await Promise.all(keys.map(async (key) => client.put(key, storedValue)));
}

/** Attacks all members, and runs `work` meanwhile. */
export async function attackDuring<T>(
  cluster: ProcessCluster,
  attacker: Attacker,
  { attack, localAddress = hostileAddress }: TrialOptions,
  work: () => Promise<T>,
): Promise<Trial<T>> {
  const { ids } = cluster;
  const members = await listPorts(cluster);
  const children = ids.map((id) => cluster.member(id));
  const restingBytes = Math.max(...children.map(({ pid }) => residentMemory(pid).bytes));
  const termBefore = await readTerm(cluster);
  for (const { pid } of children) resetPeak(pid);
  let peakBytes = 0;
  const observe = (): void => {
    for (const child of children) {
      if (child.end !== undefined) continue;
      const memory = residentMemory(child.pid);
      peakBytes = Math.max(peakBytes, memory.peakBytes);
      if (memory.bytes > killAboveBytes) child.signal('SIGKILL');
    }
  };
  const timer = setInterval(observe, watchIntervalMs);
  try {
    const result = await attacker.during({ attacks: [attack], members, localAddress, token: null }, async () => {
      await waitFor(
        () => Object.keys(attacker.counts).length > 0,
        beginTimeoutMs,
        () => 'the attack has not begun',
      );
      return work();
    });
    observe();
    const termAfter = await readTerm(cluster);
    const elections = termBefore === null || termAfter === null ? null : termAfter - termBefore;
    const ended = children.flatMap(({ end }, index) =>
      end === undefined ? [] : [`member ${ids[index]}: ${end.signal ?? `exit code ${end.code}`}`],
    );
    return { result, counts: attacker.counts, restingBytes, peakBytes, elections, ended };
  } finally {
    clearInterval(timer);
  }
}

/** Returns the ports of all members, the leader's first. */
export async function listPorts(cluster: ProcessCluster): Promise<MemberPorts[]> {
  const leader = await cluster.leader();
  return [leader, ...cluster.ids.filter((id) => id !== leader)].map((id) => {
    const [clientPort = 0, peerPort = 0] = cluster.urlsOf(id).map((url) => Number(new URL(url).port));
    return { clientPort, peerPort };
  });
}

async function readTerm({ endpoints }: ProcessCluster): Promise<number | null> {
  try {
    await using client = await connect({ endpoints, timeoutMs: 30_000 });
    return (await client.status()).term;
  } catch (error) {
    if (error instanceof ConclaveError) return null;
    throw error;
  }
}
