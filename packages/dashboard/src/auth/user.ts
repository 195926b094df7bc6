import { type AccessInfo, whoami } from '@conclave/client/admin';
import { computed, type ReadonlySignal, signal } from '@preact/signals';
import { client } from '../cluster/connection.ts';
import { poll } from '../cluster/polling.ts';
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

/** Follows changes to the user's roles within seconds. Allows nothing until the user is known. */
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

poll(
  async (stopped) => {
    const next = await whoami(client, { signal: stopped });
    if (JSON.stringify(next) !== JSON.stringify(current.peek())) current.value = next;
  },
  { isDirect: true },
);
