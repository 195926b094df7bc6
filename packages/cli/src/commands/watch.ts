import { ConclaveError, type WatchBatch } from '@conclave/client';
import { clientFlags, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { integer, toggle } from '../command-line/flag.ts';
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
import { checkSelection } from '../unknown-names.ts';
import { parseSelector, selectorFlags } from './keys.ts';

export const watch: Command = command({
  summary: 'Stream changes to keys.',
  details: ['Prints one line per change, or one line per revision with --json, until interrupted.'],
  arguments: ['[KEY]'],
  usage: 'KEY | --prefix P | --all',
  flags: {
    from: integer('N', 'start at revision N instead of now', 1),
    snapshot: { ...toggle('print the current values first'), conflicts: ['from'] },
    ...selectorFlags,
    ...clientFlags,
    timeoutMs: { ...clientFlags.timeoutMs, help: 'connection timeout' },
  },
  async run(flags, key) {
    const selector = parseSelector(flags, key);
    const { from, snapshot } = flags;
    const start = from === undefined ? ({ initial: snapshot ? 'snapshot' : 'none' } as const) : { from };
    const print = flags.json ? printJsonBatch : printBatch;
    await withClient(flags, async (connection) => {
      const { client } = connection;
      const signal = interruption();
      // Waiting for the check would make the watch miss changes. The watch reports any failure that matters.
      checkSelection(flags, connection, { key, prefix: flags.prefix }).catch(() => {});
      try {
        for await (const batch of await client.watch(selector, { ...start, ...connection.call, signal })) {
          print(batch);
          await waitForReader(signal);
        }
      } catch (error) {
        if (!(signal.aborted && ConclaveError.is(error, 'CANCELLED'))) throw error;
      }
    });
  },
});

function printJsonBatch(batch: WatchBatch): void {
  if (batch.type === 'progress') return;
  if (batch.type === 'snapshot') {
    return printJson({ revision: batch.revision, snapshot: batch.entries.map(jsonEntry), complete: batch.last });
  }
  const events = batch.events.map((event) =>
    event.type === 'put'
      ? { type: 'put', ...jsonKey(event.entry.keyBytes), ...jsonValue(event.entry.value) }
      : { type: 'delete', ...jsonKey(event.keyBytes), cause: event.cause, leaseEnd: event.leaseEnd },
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
