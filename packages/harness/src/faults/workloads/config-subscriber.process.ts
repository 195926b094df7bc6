// Usage: config-subscriber.process.ts DOCUMENT LOG_FILE ENDPOINT...
//
// Subscribes to a document, appends each observation to the file, and prints its revision. It listens to events,
// because `changes()` may skip versions for a slow reader.
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { connect, type StandardSchema } from '@conclave/client';
import { monotonicNs } from '../../history/recorder.ts';
import type { Observation } from './config-checks.ts';

const pollMs = 10;

const schema: StandardSchema<unknown, unknown> = {
  '~standard': {
    version: 1,
    vendor: 'conclave',
    validate: (value) => {
      // This throws for the document `null`, which the SDK must also treat as invalid.
      const { left, right } = value as { readonly left: number; readonly right: number };
      return left + right === 100 ? { value } : { issues: [{ message: 'the shares must add up to 100' }] };
    },
  },
};

const [documentName = '', logPath = '', ...endpoints] = process.argv.slice(2);
await using client = await connect({ endpoints, timeoutMs: 10_000 });
await using config = await client.config(documentName, schema);
let last = { revision: config.revision, value: config.value };

function record(kind: Observation['kind'], revision: number): void {
  last = { revision, value: config.value };
  const observation: Observation = { kind, revision, value: JSON.stringify(last.value), atNs: monotonicNs() };
  appendFileSync(logPath, `${JSON.stringify(observation)}\n`);
  console.log(`${revision}`);
}

config.on('change', ({ revision }) => record('valid', revision));
config.on('invalid', (_issues, revision) => record('invalid', revision));
record('valid', last.revision);
// Polling catches a value that changes without an event.
const timer = setInterval(() => {
  if (config.value !== last.value) record('polled', last.revision);
}, pollMs);
await once(config.signal, 'abort');
clearInterval(timer);
throw config.signal.reason;
