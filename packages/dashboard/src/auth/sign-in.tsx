import type { Provider } from '@conclave/admin-tasks/sign-in';
import { ConclaveError, connect } from '@conclave/client';
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { firstEndpoint } from '../cluster/connection.ts';
import { Field, type TextFieldProps } from '../design/controls.tsx';
import { Dialog, useSubmit } from '../design/dialog.tsx';
import { Callout, Failure } from '../design/feedback.tsx';
import { formatError } from '../design/format.ts';
import { edits, keepEdits } from './kept-edits.ts';
import { listProviders, redirectTo, signInFailure } from './provider.ts';
import { credentials, forgetToken, switchToken } from './token.ts';
import { refusal, user } from './user.ts';

/** Tries the token before it is stored, so that a typo gets an error next to the field. */
async function signIn(text: string): Promise<void> {
  const token = text.trim();
  try {
    const probe = await connect({ endpoints: [firstEndpoint()], credentials: token, identity: 'idempotency-key' });
    await probe.close();
  } catch (error) {
    if (!ConclaveError.is(error, 'UNAUTHENTICATED')) throw error;
    throw new Error('This token was refused. It may be incomplete, expired or revoked.', { cause: error });
  }
  keepEdits();
  switchToken(token);
}

/** Replaces the dashboard while the cluster requires credentials that this tab does not have. */
export function SignInPage(): JSX.Element {
  const offer = useProviders();
  useEffect(() => {
    document.title = 'Sign in · Conclave';
  }, []);
  return (
    <main class="sign-in">
      <img src="./icon.svg" alt="" />
      <h1>Sign in to Conclave</h1>
      {offer === null ? null : <SignInChoices offer={offer} />}
    </main>
  );
}

function SignInChoices({ offer }: { readonly offer: Offer }): JSX.Element {
  const [text, setText] = useState('');
  const [usesToken, setUsesToken] = useState(offer.providers.length === 0);
  const { error, isBusy, submit } = useSubmit(async () => signIn(text));
  return (
    <>
      <form class="panel stack" onSubmit={submit}>
        {error === null ? <WhySignedOut /> : null}
        <ProviderButtons offer={offer} isPrimary={!usesToken} />
        {usesToken ? (
          <>
            <TokenField value={text} onInput={setText} />
            <Failure error={error} />
            <button class="button primary" disabled={isBusy || !isSecureContext}>
              {isBusy ? 'Signing in…' : 'Sign in'}
            </button>
          </>
        ) : null}
      </form>
      {usesToken ? (
        <p class="muted">
          No token? An admin can create one on the Access page, or with <code class="grant">conclave token create</code>
        </p>
      ) : (
        <button type="button" class="link muted" onClick={() => setUsesToken(true)}>
          Use an access token
        </button>
      )}
    </>
  );
}

function WhySignedOut(): JSX.Element | null {
  if (credentials === null) return <Failure error={signInFailure.value} />;
  if (typeof credentials === 'function' && user.value === null) {
    const reason = refusal.value?.message.replace(/^wss?:\S+ /, '');
    return <Callout tone="bad">You have signed in, but the cluster refused you: {reason}</Callout>;
  }
  return (
    <Callout tone="warn">
      You were signed out because your token has expired or your access was revoked.
      {edits.size > 0 ? ' Sign in again in this tab to continue your edit.' : null}
    </Callout>
  );
}

/** Signs in to a cluster that does not require it, or replaces a token that is about to expire. */
export function SignInDialog({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const [text, setText] = useState('');
  const offer = useProviders();
  return (
    <Dialog
      title="Sign in"
      action="Sign in"
      disabled={!isSecureContext}
      onClose={onClose}
      onSubmit={async () => signIn(text)}
    >
      <ProviderButtons offer={offer ?? noProviders} isPrimary={false} />
      <TokenField value={text} onInput={setText} />
    </Dialog>
  );
}

interface Offer {
  readonly providers: readonly Provider[];
  /** Why providers may be missing, or `null` if the list is complete. */
  readonly problem: string | null;
}

const noProviders: Offer = { providers: [], problem: null };
/** After this long, the page offers access tokens while it keeps waiting for the providers. */
const patienceMs = 2_000;

/** Returns the identity providers, or `null` while loading. Without HTTPS there are none. */
function useProviders(): Offer | null {
  const [offer, setOffer] = useState(isSecureContext ? null : noProviders);
  useEffect(() => {
    if (!isSecureContext) return;
    const report = (problem: string): void => setOffer({ providers: [], problem });
    const timer = setTimeout(() => report('Still loading the identity providers…'), patienceMs);
    void listProviders()
      .then(
        (providers) => setOffer({ providers, problem: null }),
        (error: unknown) => report(formatError(error)),
      )
      .finally(() => clearTimeout(timer));
  }, []);
  return offer;
}

interface ProviderButtonsProps {
  readonly offer: Offer;
  /** `false` if the token field follows. */
  readonly isPrimary: boolean;
}

function ProviderButtons({ isPrimary, offer: { problem, providers } }: ProviderButtonsProps): JSX.Element | null {
  const [error, setError] = useState<unknown>(null);
  const start = async (provider: Provider): Promise<void> => {
    keepEdits();
    await redirectTo(provider, 'assign');
    forgetToken();
  };
  if (problem !== null) return <Callout tone="warn">{problem}</Callout>;
  if (providers.length === 0) return null;
  return (
    <>
      {providers.map((provider) => (
        <button
          key={provider.name}
          type="button"
          class={isPrimary ? 'button primary' : 'button'}
          onClick={() => void start(provider).catch(setError)}
        >
          <span class="truncate">Sign in with {provider.name}</span>
        </button>
      ))}
      <Failure error={error} />
      {isPrimary ? null : <p class="alternative muted">or</p>}
    </>
  );
}

function TokenField({ onInput, value }: Pick<TextFieldProps, 'value' | 'onInput'>): JSX.Element {
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => input.current?.focus(), []);
  if (!isSecureContext) {
    return <Callout tone="bad">This connection is not encrypted. Open the dashboard over HTTPS to sign in.</Callout>;
  }
  return (
    <Field label="Access token" hint="Stored only in this browser tab.">
      <input
        ref={input}
        class="input"
        type="password"
        autocomplete="off"
        required
        value={value}
        onInput={({ currentTarget }) => onInput(currentTarget.value)}
      />
    </Field>
  );
}
