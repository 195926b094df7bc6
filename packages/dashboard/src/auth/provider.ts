// Sign-in with an identity provider. Its tokens stay in memory, so that no two tabs share a refresh token. The browser
// remembers only the provider's name, and each new tab redirects once through the user's session there.
import type { Attempt, Login, Provider } from '@conclave/admin-tasks/sign-in';
import { type ReadonlySignal, signal } from '@preact/signals';
import { formatError } from '../design/format.ts';

const nameKey = 'conclave.provider';
const redirectKey = 'conclave.redirect';
/** Names a provider whose logins are short unless a tab asks for `offline_access`. */
const offlineKey = 'conclave.offline';
/** Limits how long the page stays blank before an automatic redirect. */
const listTimeoutMs = 5_000;
/** A tab needs no refresh token if its ID token lasts longer than this. */
const shortLoginMs = 7 * 3_600_000;

/** The state that a tab keeps in sessionStorage while it is at the provider. */
interface Redirect {
  readonly attempt: Attempt;
  /** The provider with all its scopes. The attempt may have left one out. */
  readonly provider: Provider;
  /** The route to return to. */
  readonly hash: string;
}

let isSignedIn = false;
const renews = signal(false);
const failure = signal<unknown>(null);

/** Whether the ID token will be replaced before it expires, as far as this tab knows. */
export const isRenewing: ReadonlySignal<boolean> = renews;

/** Why the sign-in failed while this page loaded, or `null`. */
export const signInFailure: ReadonlySignal<unknown> = failure;

/** Returns the providers that the cluster offers. */
export async function listProviders(deadline: AbortSignal | null = null): Promise<readonly Provider[]> {
  try {
    const response = await fetch('v1/sign-in', { signal: deadline });
    if (!response.ok) throw new Error(`HTTP status ${response.status}`);
    return ((await response.json()) as { providers: Provider[] }).providers;
  } catch (cause) {
    throw new Error(`Cannot load the identity providers: ${formatError(cause)}. Reload the page to try again.`, {
      cause,
    });
  }
}

/** Leaves for the provider's sign-in page. `replace` keeps an automatic redirect from trapping the Back button. */
export async function redirectTo(provider: Provider, how: 'assign' | 'replace'): Promise<void> {
  // Offline access can cost the person another login. See docs/decisions/sign-in.md.
  const isNeeded = (name: string): boolean =>
    name !== 'offline_access' || localStorage.getItem(offlineKey) === provider.name;
  const scope = provider.scope.split(' ').filter(isNeeded).join(' ');
  const { beginSignIn } = await import('@conclave/admin-tasks/sign-in');
  const attempt = await beginSignIn({ ...provider, scope }, location.origin + location.pathname);
  sessionStorage.setItem(redirectKey, JSON.stringify({ attempt, provider, hash: location.hash } satisfies Redirect));
  location[how](attempt.url);
}

/** Signs out all tabs that have signed in with a provider. */
export function forgetProvider(): void {
  localStorage.removeItem(nameKey);
}

/**
 * Completes a sign-in that has returned to this page, or starts one if the browser remembers a provider. Returns the
 * `credentials` function for the client, or `null` if nobody is signed in. It never resolves once a redirect has begun.
 */
export async function resumeSignIn(): Promise<(() => Promise<string>) | null> {
  const redirect = JSON.parse(sessionStorage.getItem(redirectKey) ?? 'null') as Redirect | null;
  sessionStorage.removeItem(redirectKey);
  const query = new URLSearchParams(location.search);
  try {
    // A tab that comes back from the provider with a failure never redirects by itself, so there is no loop.
    if (query.has('state')) return await finish(redirect, query);
    if (redirect === null) await redirectIfRemembered();
  } catch (error) {
    failure.value = error;
  }
  return null;
}

async function redirectIfRemembered(): Promise<void> {
  const remembered = localStorage.getItem(nameKey);
  if (remembered === null) return;
  const provider = (await listProviders(AbortSignal.timeout(listTimeoutMs))).find(({ name }) => name === remembered);
  if (provider === undefined) return;
  await redirectTo(provider, 'replace');
  await new Promise(() => {});
}

/** Signs in once more, with all scopes, if the login would end soon without them. */
async function redirectIfShort(login: Login, provider: Provider): Promise<void> {
  if (login.expiresAtMs - Date.now() > shortLoginMs) return localStorage.removeItem(offlineKey);
  if (login.refreshToken !== null || login.provider.scope === provider.scope) return;
  localStorage.setItem(offlineKey, provider.name);
  await redirectTo(provider, 'replace');
  await new Promise(() => {});
}

async function finish(redirect: Redirect | null, query: URLSearchParams): Promise<() => Promise<string>> {
  // This also removes the code from the address bar.
  history.replaceState(null, '', location.pathname + (redirect?.hash ?? ''));
  dispatchEvent(new Event('hashchange'));
  if (redirect === null) throw new Error('This sign-in was not started in this tab. Sign in again.');
  const { finishSignIn, refreshLogin } = await import('@conclave/admin-tasks/sign-in');
  let current = await finishSignIn(redirect.attempt, query);
  await redirectIfShort(current, redirect.provider);
  localStorage.setItem(nameKey, current.provider.name);
  renews.value = current.refreshToken !== null;
  addEventListener('storage', () => {
    if (localStorage.getItem(nameKey) === null) location.reload();
  });
  isSignedIn = true;
  return async () => {
    try {
      if (Date.now() >= current.refreshAtMs) current = await refreshLogin(current);
      renews.value = current.refreshToken !== null;
    } catch {
      // The client asks again before the ID token expires, and the user gets a warning meanwhile.
      renews.value = false;
    }
    return current.idToken;
  };
}

// The Back button can revive a page that was about to redirect, or whose user has signed out since.
addEventListener('pageshow', ({ persisted }) => {
  if (persisted && (isSignedIn || sessionStorage.getItem(redirectKey) !== null)) location.reload();
});
