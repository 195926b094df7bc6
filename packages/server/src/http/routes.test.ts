import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Member } from '@conclave/member';
import { pino } from 'pino';
import { clientAdmission } from '../../testing/admission.ts';
import { ClientListener } from '../clients/client-listener.ts';
import { OriginPolicy } from '../config/origin-policy.ts';

test('/readyz succeeds only if the member knows a leader and can serve from its state', async () => {
  const lags = 'this member is receiving a snapshot';
  const cases = [
    [1, null, 200, 'leader: member 1\nstate: ok\n'],
    [null, null, 503, 'leader: unknown\nstate: ok\n'],
    [1, lags, 503, `leader: member 1\nstate: ${lags}\n`],
    [1, null, 503, 'leader: member 1\nstate: this member is stopping\n'],
  ] as const;
  for (const [leader, unready, status, text] of cases) {
    const isStopping = (): boolean => text.includes('stopping');
    const member = { status: { leader }, unready, isStopping, admission: clientAdmission() } as object as Member;
    const listener = new ClientListener(member, new OriginPolicy(() => [], {}), pino({ level: 'silent' }));
    const port = await listener.listen({ host: '127.0.0.1', port: 0 });
    const response = await fetch(`http://127.0.0.1:${port}/readyz`);
    assert.deepEqual([response.status, await response.text()], [status, text]);
    await listener.close();
  }
});
