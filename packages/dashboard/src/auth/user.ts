import { type AccessInfo, whoami } from '@conclave/client/admin';
import { computed, type ReadonlySignal, signal } from '@preact/signals';
import { client } from '../cluster/connection.ts';
import { skipWhileRunning, tick } from '../cluster/polling.ts';
import { type Abilities, toAbilities } from './abilities.ts';
import { forgetProvider } from './provider.ts';
import { credentials, forgetToken } from './token.ts';

const current = signal<AccessInfo | null>(null);
const refused = signal<Error | null>(null);

/** The user as the connected member sees them, or `null` before its first response. */
export const user: ReadonlySignal<AccessInfo | null> = current;

/** The error with which the cluster refused to authenticate this page, or `null`. */
export const refusal: ReadonlySignal<Error | null> = refused;

export const isRefused: ReadonlySignal<boolean> = computed(() => refused.value !== null);

/** Follows changes to the user's roles within a second. Allows nothing until the user is known. */
export const may: ReadonlySignal<Abilities> = computed(() =>
  toAbilities((isRefused.value ? null : current.value) ?? { ranges: () => [] }),
);

client.on('unauthenticated', (error) => {
  forgetToken();
  // Otherwise each reload would sign in as a user whom the cluster does not accept.
  if (typeof credentials === 'function' && current.peek() === null) forgetProvider();
  refused.value = error;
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
