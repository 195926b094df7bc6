import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { OnProgress } from '@conclave/server';
import { type Terminal, withProgress } from './progress-line.ts';

class Screen implements Terminal {
  readonly isTTY: boolean;
  readonly columns = 60;
  written = '';

  constructor(isTTY: boolean) {
    this.isTTY = isTTY;
  }

  write(text: string): void {
    this.written += text;
  }

  get lines(): string[] {
    return this.written.split('\r\u001B[K');
  }
}

const plain = { json: false };

test('the progress line is drawn on a terminal and erased even if the work fails', async () => {
  const screen = new Screen(true);
  let nowMs = 0;
  const work = async (onProgress?: OnProgress): Promise<void> => {
    const steps = [
      { phase: 'opening', done: 0, total: null, unit: 'bytes' },
      { phase: 'reading', done: 1_000_000, total: 4_000_000, unit: 'bytes' },
      { phase: 'reading', done: 5_000_000, total: 4_000_000, unit: 'bytes' },
      { phase: 'closing', done: 0, total: null, unit: 'bytes' },
      { phase: 'applying what is in the log', done: 7, total: 7, unit: 'entries' },
    ] as const;
    for (const step of steps) {
      onProgress?.(step);
      // This update is throttled.
      onProgress?.({ ...step, done: step.done + 1 });
      nowMs += step.phase === 'reading' ? 100 : 0;
    }
    throw new Error('the disk is full');
  };
  await assert.rejects(
    withProgress(plain, work, screen, () => nowMs),
    /the disk is full/,
  );
  assert.deepEqual(screen.lines, [
    '',
    'opening …',
    'reading  [######------------------]  25%  1.0 of 4.0 MB',
    'reading  5.0 MB',
    'closing …',
    'applying what is in the log  [########################] 100',
    '',
  ]);
});

test('no progress is shown in a file, in a pipe or with --json', async () => {
  const work = async (onProgress?: OnProgress): Promise<void> => assert.equal(onProgress, undefined);
  const [file, terminal] = [new Screen(false), new Screen(true)];
  await withProgress(plain, work, file);
  await withProgress({ json: true }, work, terminal);
  assert.equal(file.written + terminal.written, '');
});
