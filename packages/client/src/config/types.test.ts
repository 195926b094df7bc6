// Type-level tests. The assertions are checked by the compiler in `npm run check`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StandardSchema } from '@conclave/formats';
import { type Limits, limitsSchema, numberSchema } from '../../testing/documents.ts';
import type { Client } from '../client.ts';
import type { Config, ConfigChange } from './config.ts';

type IsAny<T> = 0 extends 1 & T ? true : false;
type Both<A, B> = [IsAny<A>, [A] extends [B] ? true : false, [B] extends [A] ? true : false];
type Same<A, B> = Both<A, B> extends [false, true, true] ? true : never;

function same<A, B>(isSame: Same<A, B>): void {
  assert.ok(isSame);
}

declare const transforming: StandardSchema<{ readonly at: string }, { readonly at: Date }>;

/** Never called. */
async function typed(client: Client): Promise<void> {
  const limits = await client.config('limits', limitsSchema);
  same<typeof limits, Config<Limits>>(true);
  const dated = await client.config('dated', transforming);
  same<typeof dated.value, { readonly at: Date }>(true);
  // @ts-expect-error the default has the schema's output type, not its input type
  await client.config('dated', transforming, { default: { at: '2026-01-01' } });
  // @ts-expect-error the value is read-only
  limits.value.perSecond = 5;

  const several = await client.config({
    limits: { name: 'limits', schema: limitsSchema },
    rollout: { name: 'rollout', schema: numberSchema('percent'), default: { percent: 0 } },
  });
  same<typeof several.value.limits, Limits>(true);
  same<typeof several.value.rollout, { readonly percent: number }>(true);
  // @ts-expect-error the default has the wrong type
  await client.config({ limits: { name: 'limits', schema: limitsSchema, default: { perSecond: 'many' } } });
  for await (const change of limits.changes()) same<typeof change, ConfigChange<Limits>>(true);

  const mirror = await client.mirror(['a', { prefix: 'b/' }]);
  // @ts-expect-error the entry may be null
  mirror.get('a').text();
  for await (const { events } of mirror.changes()) {
    // @ts-expect-error a delete event has no entry
    for (const event of events) event.entry.text();
    for (const event of events) if (event.type === 'delete') event.previous.text();
  }
  // @ts-expect-error a view is immutable
  await mirror.view().waitFor(1);
}

test('documents and mirrors have the expected types', () => {
  assert.equal(typeof typed, 'function');
});
