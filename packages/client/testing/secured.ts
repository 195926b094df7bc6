import type { TestContext } from 'node:test';
import { sha256 } from '@noble/hashes/sha2.js';
import { type CreatedToken, createToken, setAccessMode, setRole } from '../src/admin.ts';
import type { Client } from '../src/client.ts';
import { Harness } from './harness.ts';

interface Secured {
  readonly harness: Harness;
  readonly admin: Client;
  /** Creates a token for the principal `app`. It has the role `app`, which at first covers all keys and locks. */
  readonly issue: (ttlMs?: number) => Promise<CreatedToken>;
}

/** Starts a cluster that enforces access rules. */
export async function startSecured(
  context: TestContext,
  urls: readonly string[] = ['wss://m1:1', 'wss://m2:1', 'wss://m3:1'],
  settings: Parameters<typeof Harness.start>[3] = {},
): Promise<Secured> {
  const harness = await Harness.start(context, urls.length, urls, { ...settings, hash: sha256 });
  const { client: founder } = await harness.client();
  const { token } = await createToken(founder, 'ana', { roles: ['admin'] });
  await founder.close();
  const { client: admin } = await harness.client({ endpoints: urls.slice(0, 1), credentials: token });
  await setRole(admin, 'app', ['keys read,write *', 'locks hold *']);
  await setAccessMode(admin, 'enforce');
  await harness.settled();
  return {
    harness,
    admin,
    issue: async (ttlMs) => createToken(admin, 'app', { roles: ['app'], ttlMs: ttlMs ?? null }),
  };
}
