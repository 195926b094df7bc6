import { Random } from '@conclave/member/in-memory';
import { Violation } from '../violation.ts';
import type { MemberRunReport } from './report.ts';
import { MemberRun } from './run.ts';
import type { MemberRunSettings } from './settings.ts';

/** Simulates whole members and SDK clients for one seed. Rejects with a Violation if an invariant fails. */
export async function simulateMembers(
  seed: number,
  settings: MemberRunSettings,
  print: ((line: string) => void) | null = null,
): Promise<MemberRunReport> {
  return new Promise((resolve, reject) => {
    // Run in a macrotask, because microtasks cannot be drained from inside a microtask.
    setImmediate(() => {
      const run = new MemberRun(seed, settings, print);
      const onUnhandledRejection = (error: unknown): void =>
        run.fail(new Violation('no unexpected errors', `unhandled: ${String(error)}`));
      process.on('unhandledRejection', onUnhandledRejection);
      try {
        run.runUntil(settings.faultPhaseMs);
        run.stopFaults();
        run.heal();
        run.runLateJob(new Random(seed).fork('late job'));
        run.surviveLastingFaults(new Random(seed).fork('lasting'));
        run.loseAllPower();
        run.mutateState();
        run.close();
        resolve(run.report());
      } catch (error) {
        reject(error);
      } finally {
        process.off('unhandledRejection', onUnhandledRejection);
      }
    });
  });
}
