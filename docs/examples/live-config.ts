// A service that follows its configuration: no restart, no polling, and never an invalid value.
//
//   npx tsx docs/examples/live-config.ts
//   npx conclave config set payments/limits '{"perSecond":50}'
//   npx conclave config set payments/limits '{"perSecond":"many"}'
//
// An invalid document is reported, and the last valid value stays in effect.
//
// Instances do not all switch at the same instant. `stalenessMs` is the time since a member last confirmed that this
// instance is up to date.
import { createServer } from 'node:http';
import { connect } from '@conclave/client';
import { z } from 'zod';

const port = Number(process.argv[2] ?? 8_080);

const Limits = z.object({ perSecond: z.number().int().positive() }); // any Standard Schema

const client = await connect({ author: 'live-config' });
const limits = await client.config('payments/limits', Limits, { default: { perSecond: 10 } });

limits.on('change', ({ previous, revision, value }) => {
  console.log(`limit ${previous.perSecond} → ${value.perSecond} per second (revision ${revision})`);
});
limits.on('invalid', (issues, revision) => {
  const why = issues.map(({ message }) => message).join('; ');
  console.log(`revision ${revision} is not valid, still ${limits.value.perSecond} per second: ${why}`);
});

const server = createServer((_, response) => {
  const { revision, stalenessMs, value } = limits;
  response.end(JSON.stringify({ ...value, revision, stalenessMs: Math.round(stalenessMs) }));
});
server.listen(port, '127.0.0.1', () => {
  const address = server.address();
  if (typeof address === 'object') console.log(`the limit is at http://127.0.0.1:${address?.port}`);
});

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => {
    server.close();
    void client.close();
  });
}
