import { type AccessInfo, whoami } from '@conclave/client/admin';
import { computed, type ReadonlySignal, signal } from '@preact/signals';
import { client } from '../cluster/connection.ts';
import { skipWhileRunning, tick } from '../cluster/polling.ts';
import { type Abilities, toAbilities } from './abilities.ts';
import { forgetToken } from './token.ts';

const current = signal<AccessInfo | null>(null);
const refused = signal(false);

/** The user as the connected member sees them, or `null` before its first response. */
export const user: ReadonlySignal<AccessInfo | null> = current;

/** Whether the cluster has refused the token of this page, or the lack of one. */
export const isRefused: ReadonlySignal<boolean> = refused;

/** Follows changes to the user's roles within a second. Allows nothing until the user is known. */
export const may: ReadonlySignal<Abilities> = computed(() =>
  toAbilities((refused.value ? null : current.value) ?? { ranges: () => [] }),
);

client.on('unauthenticated', () => {
  forgetToken();
  refused.value = true;
  void client.close();
});

const refreshUser = skipWhileRunning(async () => {
  try {
    const next = await whoami(client);
    if (JSON.stringify(next) !== JSON.stringify(current.peek())) current.value = next;
  } catch {
    // Keep the last result. The outage banner reports a lost connection.
  }
});

tick.subscribe(refreshUser);
