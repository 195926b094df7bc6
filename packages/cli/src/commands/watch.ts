import type { WatchBatch } from '@conclave/client';
import { base64Option, ConclaveError, clientOptions, withClient } from '../client.ts';
import type { Command } from '../command.ts';
import { exitCode } from '../exit.ts';
import { namespaceOption } from '../namespace.ts';
import {
  formatKey,
  formatValue,
  jsonEntry,
  jsonKey,
  jsonValue,
  printCells,
  printJson,
  waitForReader,
} from '../output.ts';
import { interruption } from '../signals.ts';
import { parseSelector, selectorOptions } from './keys.ts';

export const watch: Command = {
  name: 'watch',
  usage: 'KEY | --prefix P | --all',
  summary:
    'Stream changes to keys.\n\nPrints one line per change, or one line per revision with --json, until interrupted.',
  options: {
    ...selectorOptions,
    from: { type: 'string', value: 'N', help: 'start at revision N instead of now' },
    snapshot: { type: 'boolean', help: 'print the current values first', conflicts: ['from'] },
    ...base64Option,
    ...namespaceOption,
    ...clientOptions,
    'timeout-ms': { type: 'string', value: 'MS', help: 'connection timeout', default: '10000' },
  },
  run: async (parsed) => {
    const selector = parseSelector(parsed);
    const from = parsed.number('from', 1, Number.MAX_SAFE_INTEGER);
    const start = from === undefined ? ({ initial: parsed.flag('snapshot') ? 'snapshot' : 'none' } as const) : { from };
    const print = parsed.flag('json') ? printJsonBatch : printBatch;
    return withClient(parsed, async (client) => {
      const signal = interruption();
      try {
        for await (const batch of client.watch(selector, { ...start, signal })) {
          print(batch);
          await waitForReader(signal);
        }
      } catch (error) {
        if (!(signal.aborted && ConclaveError.is(error, 'CANCELLED'))) throw error;
      }
      return exitCode.ok;
    });
  },
};

function printJsonBatch(batch: WatchBatch): void {
  if (batch.type === 'progress') return;
  if (batch.type === 'snapshot') {
    return printJson({ revision: batch.revision, snapshot: batch.entries.map(jsonEntry), complete: batch.last });
  }
  const events = batch.events.map((event) =>
    event.type === 'put'
      ? { type: 'put', ...jsonKey(event.entry.keyBytes), ...jsonValue(event.entry.value) }
      : { type: 'delete', ...jsonKey(event.keyBytes) },
  );
  printJson({ revision: batch.revision, events });
}

function printBatch(batch: WatchBatch): void {
  if (batch.type === 'progress') return;
  if (batch.type === 'snapshot') {
    for (const entry of batch.entries) {
      printCells([`${entry.modRevision}`, 'snapshot', formatKey(entry.keyBytes), formatValue(entry.value)]);
    }
    return;
  }
  for (const event of batch.events) {
    const cells =
      event.type === 'put'
        ? ['put', formatKey(event.entry.keyBytes), formatValue(event.entry.value)]
        : ['delete', formatKey(event.keyBytes)];
    printCells([`${batch.revision}`, ...cells]);
  }
}
