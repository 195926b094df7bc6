// Usage: CORES PID...
// Limits each process to a share of a core, such as 0.2, by stopping it whenever it is ahead. Runs until it is killed.
import { setTimeout as sleep } from 'node:timers/promises';
import { trackUsage } from './process-usage.ts';

const pollMs = 5;
/** The most CPU time that an idle process can save up for a later burst. */
const maxCreditMs = 20;

const [cores = 1, ...pids] = process.argv.slice(2).map(Number);

async function limit(pid: number): Promise<void> {
  const readUsage = trackUsage([pid]);
  let [allowedMs, checkedMs, isRunning] = [0, performance.now(), true];
  for (;;) {
    await sleep(pollMs);
    const [nowMs, usedMs] = [performance.now(), (readUsage()[0]?.cpuMicros ?? 0) / 1_000];
    allowedMs = Math.min(allowedMs + cores * (nowMs - checkedMs), usedMs + maxCreditMs);
    checkedMs = nowMs;
    const mayRun = usedMs < allowedMs;
    if (mayRun !== isRunning) process.kill(pid, mayRun ? 'SIGCONT' : 'SIGSTOP');
    isRunning = mayRun;
  }
}

console.log('limiting');
await Promise.all(pids.map(limit));
