import { randomUUID } from 'node:crypto';
import { limits } from '@conclave/protocol';
import type { Attack } from '../attack.ts';
import { mutate } from './mutation.ts';
import { buildFrame, fill, smallPut } from './tables.ts';

const keysPerFrame = 64;

export const longKeys: Attack = {
  name: 'long-keys',
  summary: 'creates keys with names of 4 KiB until the cluster refuses them',
  evidence: [{ gauge: 'conclave_keys', reaches: 1_000 }],
  run: async (target) => {
    const newKey = (): Buffer => Buffer.from(`hostile/${randomUUID()}`.padEnd(limits.maxKeyBytes));
    const create = (id: number) => mutate(id, { by: 'none' }, { ...smallPut, key: newKey() });
    await fill(target, 'keys', () => buildFrame(create, keysPerFrame));
  },
};
