import type { Client } from '@conclave/client';
import { updatePolicy } from '@conclave/config';
import flagsSchema from '@conclave/openfeature/flags.schema.json' with { type: 'json' };
import { z } from 'zod';
import { Settings } from '../settings.ts';

const settings = { currency: 'USD', maxWaitMs: 2_000 };
const rollout = { steps: ['tier=canary', '100%'], bakeMs: 15_000, maxFailedPercent: 0 };
const flags = { 'fraud-check': { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'on' } };

/** Creates the shop's settings and flags, with their policies. */
export async function createDocuments(owner: Client): Promise<void> {
  const schema = z.toJSONSchema(Settings.strict(), { io: 'input' });
  await updatePolicy(owner, 'settings', () => ({ schema, rollout }), { initialText: JSON.stringify(settings) });
  await updatePolicy(owner, 'flags', () => ({ schema: flagsSchema }), { initialText: JSON.stringify({ flags }) });
}
