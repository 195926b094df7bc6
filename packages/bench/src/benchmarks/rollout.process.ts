// The clients of the rollout benchmark. The only argument is a `FleetOptions` as JSON. Sends `FleetEvent`s.
import { connect, type StandardSchema } from '@conclave/client';
import { instance } from '@conclave/config';
import { monotonicMs } from '../harness/monotonic-clock.ts';
import type { FleetEvent, FleetOptions } from './rollout.ts';

const concurrency = 32;
const timeoutMs = 120_000;

const { connections, endpoints, followers, name, rollout } = JSON.parse(process.argv[2] ?? '') as FleetOptions;
const send = (type: FleetEvent['type'], sent = (): void => {}): void =>
  void process.send?.({ type, atMs: monotonicMs() } satisfies FleetEvent, sent);

const schema: StandardSchema = {
  '~standard': {
    version: 1,
    vendor: 'bench',
    validate: async (value) => {
      if (value === 'crash') await new Promise(() => send('crashed', () => process.kill(process.pid, 'SIGKILL')));
      if (value !== 'reject') return { value };
      send('rejected');
      return { issues: [{ message: 'rejected' }] };
    },
  },
};

let changes = 0;

async function connectEvery(first: number): Promise<void> {
  for (let connection = first; connection < connections; connection += concurrency) {
    const client = await connect({ endpoints: [endpoints[connection % endpoints.length] as string], timeoutMs });
    for (let index = connection; index < followers; index += connections) {
      const options = rollout && { rollout: instance({ ...rollout, id: `${rollout.id}-${index}` }) };
      const config = await client.config(name, schema, { timeoutMs, ...options });
      config.on('change', () => {
        if (++changes % followers === 0) send('delivered');
      });
    }
  }
}

process.on('disconnect', () => process.exit());
await Promise.all(Array.from({ length: concurrency }, async (_, first) => connectEvery(first)));
send('ready');
