import { readFileSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Host, ProcessUsage, Timers } from '@conclave/member';
import type { AlarmKind } from '@conclave/protocol';
import { isStateName } from '@conclave/storage';
import { bounds } from '../bounds.ts';
import { findKeyDamage } from '../peers/member-key.ts';
import { timers } from '../system-time.ts';

/** The version of the published package into which this file is bundled. */
export const version: string = String(
  JSON.parse(readFileSync(new URL(import.meta.resolve('#package.json')), 'utf8')).version,
);

/** Reports this process's event loop lag, memory use and disk usage to the member. */
export class HostProcess implements Host {
  readonly version: string = version;
  readonly runtime: string = `Node.js ${process.versions.node}`;
  readonly #directory: string;
  sizes: Host['sizes'] = { logBytes: null, stateBytes: null };
  readonly alarms: Map<AlarmKind, () => string | null> = new Map();
  #measuredAtMs = Number.NEGATIVE_INFINITY;
  #loopLagMs = 0;

  /** The member's timers. Their delays show the event loop's lag, so no further timer has to wake an idle process. */
  readonly timers: Timers = {
    ...timers,
    after: (delayMs, run) => {
      const dueMs = performance.now() + Math.max(delayMs, 1);
      return timers.after(delayMs, () => {
        this.#loopLagMs = Math.max(this.#loopLagMs, performance.now() - dueMs);
        run();
      });
    },
  };

  constructor(directory: string) {
    this.#directory = directory;
  }

  usage(): ProcessUsage {
    const loopLagMs = this.#loopLagMs;
    this.#loopLagMs = 0;
    if (performance.now() - this.#measuredAtMs >= bounds.diskUsageIntervalMs) void this.measureSizes();
    return { loopLagMs, memoryBytes: process.memoryUsage.rss() };
  }

  async checkKeyFile(): Promise<string | null> {
    return findKeyDamage(this.#directory);
  }

  async measureSizes(): Promise<void> {
    this.#measuredAtMs = performance.now();
    // After an error, keep the last known sizes. A failing disk is detected by the log's writes.
    this.sizes = await diskUsage(this.#directory).catch(() => this.sizes);
  }
}

async function diskUsage(directory: string): Promise<Host['sizes']> {
  let stateBytes = 0;
  for (const name of (await readdir(directory)).filter(isStateName)) {
    stateBytes += await directorySize(join(directory, name));
  }
  return { logBytes: await directorySize(join(directory, 'log')), stateBytes };
}

/** Sums the file sizes, skipping files that LevelDB deletes meanwhile. */
async function directorySize(directory: string): Promise<number> {
  let bytes = 0;
  for (const name of await readdir(directory)) {
    bytes += await stat(join(directory, name)).then(
      ({ size }) => size,
      () => 0,
    );
  }
  return bytes;
}
