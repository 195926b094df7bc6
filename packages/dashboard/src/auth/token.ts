// A pasted access token lives in sessionStorage. It survives a reload, but other tabs and origins cannot read it, and
// the browser never attaches it to a request as it would a cookie.
import type { Credentials } from '@conclave/client';
import { forgetProvider, resumeSignIn } from './provider.ts';

const storageKey = 'conclave.token';

const token = sessionStorage.getItem(storageKey);

/** The pasted token with which this page was loaded, a function that returns the provider's ID token, or `null`. */
export const credentials: Credentials | null = token ?? (await resumeSignIn());

/** Reloads the page, so that nothing remains of the previous user's connection and data. */
export function switchToken(next: string): void {
  sessionStorage.setItem(storageKey, next);
  location.reload();
}

export function signOut(): void {
  forgetToken();
  forgetProvider();
  location.reload();
}

export function forgetToken(): void {
  sessionStorage.removeItem(storageKey);
}

// The Back button can revive a page that still has the token in memory after the user has signed out.
addEventListener('pageshow', ({ persisted }) => {
  if (persisted && sessionStorage.getItem(storageKey) !== token) location.reload();
});
