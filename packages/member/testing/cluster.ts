import { clientUrls, MemberCluster, type World } from '@conclave/member/testing';

const heartbeatMs = 30;
/** Long enough to avoid spurious elections on a busy machine. */
const electionMs = 300;

export const realTime: World = {
  clock: { nowMs: () => performance.now(), wallMs: () => Date.now() },
  timers: {
    after: (delayMs, run) => {
      const timer = setTimeout(run, delayMs);
      return () => clearTimeout(timer);
    },
    soon: (run) => setImmediate(run),
  },
  carry: (_, deliver) => setImmediate(deliver),
  prng: (member) => {
    let seed: number = member;
    return { next: () => (seed = (seed * 16807) % 2147483647) / 2147483647 };
  },
};

/** Settings of all members. */
type TestClusterOptions = Partial<Omit<ConstructorParameters<typeof MemberCluster>[1], 'urls'>>;

/** Polls until `condition` holds. */
export async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await new Promise((resolve) => setTimeout(resolve, 5));
}

/** An in-process cluster in real time, with short timeouts. */
export class TestCluster extends MemberCluster {
  static async start(
    count = 3,
    urls: readonly string[] = clientUrls(count),
    options: TestClusterOptions = {},
    world: World = realTime,
  ): Promise<TestCluster> {
    const cluster = new TestCluster(world, { urls, heartbeatMs, electionMs, ...options });
    await cluster.start();
    return cluster;
  }
}
