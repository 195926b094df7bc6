// The access token lives in sessionStorage. It survives a reload, but other tabs and origins cannot read it, and the
// browser never attaches it to a request as it would a cookie.
const storageKey = 'conclave.token';

/** The token with which this page was loaded, or `null`. */
export const token: string | null = sessionStorage.getItem(storageKey);

/** Reloads the page, so that nothing remains of the previous user's connection and data. `null` signs out. */
export function switchToken(next: string | null): void {
  if (next === null) forgetToken();
  else sessionStorage.setItem(storageKey, next);
  location.reload();
}

export function forgetToken(): void {
  sessionStorage.removeItem(storageKey);
}

// The Back button can revive a page that still has the token in memory after the user has signed out.
addEventListener('pageshow', ({ persisted }) => {
  if (persisted && sessionStorage.getItem(storageKey) !== token) location.reload();
});
