// Measures one case on one cluster.
import type { Browser } from './browser.ts';
import type { Cost } from './growth.ts';
import type { Case } from './scenario.ts';
import type { Stage } from './stage.ts';

/** A quick case is repeated for this long, because the kernel updates a running thread's CPU time only at each tick. */
const minSampleMs = 100;

export async function takeSample(entry: Case, stage: Stage, browser: Browser): Promise<Cost> {
  const readClientCpuMs = async (): Promise<number> => {
    if (entry.name.startsWith('cli ')) return stage.commandsCpuMs;
    if (entry.name.startsWith('dashboard ')) return browser.readCpuMs();
    const { system, user } = process.cpuUsage();
    return (system + user) / 1_000;
  };
  const repeat = async (
    work: (index: number) => Promise<unknown>,
    isDone: (runs: number, elapsedMs: number) => boolean,
  ): Promise<Cost> => {
    const requests = await stage.countRequests();
    const [membersMs, clientMs, startMs] = [stage.readMembersCpuMs(), await readClientCpuMs(), performance.now()];
    let runs = 0;
    while (!isDone(runs, performance.now() - startMs)) await work(runs++);
    return {
      wallMs: (performance.now() - startMs) / runs,
      clientMs: ((await readClientCpuMs()) - clientMs) / runs,
      membersMs: (stage.readMembersCpuMs() - membersMs) / runs,
      requests: ((await stage.countRequests()) - requests) / runs,
    };
  };

  if ('run' in entry)
    return repeat(
      async () => entry.run(stage),
      (runs, elapsedMs) => runs > 0 && elapsedMs >= minSampleMs,
    );
  let cost: Cost | undefined;
  await entry.script(stage, async (work, times = 1) => {
    cost = await repeat(work, (runs) => runs === times);
  });
  if (cost === undefined) throw new Error(`${entry.name} has measured nothing`);
  return cost;
}
