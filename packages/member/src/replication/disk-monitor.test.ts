import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Space } from '@conclave/storage';
import { stubContext } from '../../testing/stubs.ts';
import type { Logger } from '../environment.ts';
import { DiskMonitor } from './disk-monitor.ts';

/** A monitor with a fake disk. The test triggers each measurement. */
class Fixture {
  space: Space | Error = { freeBytes: 1_000, lowBytes: 100, reserveIntact: true };
  readonly logs: string[] = [];
  restored = 0;
  readonly monitor: DiskMonitor;
  #fire: (() => void) | null = null;
  #onMeasured: () => void = () => {};

  constructor() {
    const record = (level: string) => (fields: Readonly<Record<string, unknown>>, message: string) =>
      void this.logs.push(`${level} ${message} ${JSON.stringify(fields)}`);
    const log: Logger = { info: record('info'), warn: record('warn'), error: record('error') };
    const store = {
      space: async () => {
        if (this.space instanceof Error) throw this.space;
        return this.space;
      },
      restoreReserve: async () => {
        this.restored++;
        return true;
      },
    };
    const timers = {
      after: (_delayMs: number, run: () => void) => {
        this.#fire = run;
        this.#onMeasured();
        return () => {
          this.#fire = null;
        };
      },
      soon: (run: () => void) => run(),
    };
    this.monitor = new DiskMonitor(stubContext({ store, timers, log }));
  }

  async measure(): Promise<void> {
    const measured = new Promise<void>((resolve) => {
      this.#onMeasured = resolve;
    });
    if (this.#fire === null) this.monitor.start();
    else this.#fire();
    await measured;
  }
}

test('low disk space and its recovery are each logged once, with the free bytes', async () => {
  const fixture = new Fixture();
  await fixture.measure();
  assert.deepEqual(fixture.logs, []);
  fixture.space = { freeBytes: 10, lowBytes: 100, reserveIntact: true };
  await fixture.measure();
  await fixture.measure();
  assert.equal(fixture.monitor.isLow, true);
  fixture.space = { freeBytes: 5_000, lowBytes: 100, reserveIntact: true };
  await fixture.measure();
  await fixture.measure();
  assert.equal(fixture.monitor.isLow, false);
  assert.deepEqual(fixture.logs, [
    'error the disk is low: free up space {"freeBytes":10}',
    'info the disk has room again {"freeBytes":5000}',
  ]);
});

test('a used reserve is refilled once the disk is no longer low', async () => {
  const fixture = new Fixture();
  fixture.space = { freeBytes: 10, lowBytes: 100, reserveIntact: false };
  await fixture.measure();
  assert.equal(fixture.restored, 0);
  fixture.space = { freeBytes: 5_000, lowBytes: 100, reserveIntact: false };
  await fixture.measure();
  assert.equal(fixture.restored, 1);
  fixture.space = { freeBytes: 5_000, lowBytes: 100, reserveIntact: true };
  await fixture.measure();
  assert.equal(fixture.restored, 1);
});

test('failed measurements are logged once, and the last result is kept', async () => {
  const fixture = new Fixture();
  fixture.space = { freeBytes: 10, lowBytes: 100, reserveIntact: true };
  await fixture.measure();
  fixture.space = new Error('EIO');
  await fixture.measure();
  await fixture.measure();
  assert.equal(fixture.monitor.isLow, true);
  assert.deepEqual(fixture.logs.slice(1), ['warn cannot measure free disk space {"error":"EIO"}']);
});
