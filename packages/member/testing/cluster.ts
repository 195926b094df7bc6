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
type MemberSettings = Partial<Omit<ConstructorParameters<typeof MemberCluster>[1], 'urls'>>;

/** Starts members in this process, with short timeouts. They run in real time unless `world` says otherwise. */
export async function startMembers(
  count = 3,
  urls: readonly string[] = clientUrls(count),
  options: MemberSettings = {},
  world: World = realTime,
): Promise<MemberCluster> {
  const cluster = new MemberCluster(world, { urls, heartbeatMs, electionMs, ...options });
  await cluster.start();
  return cluster;
}
