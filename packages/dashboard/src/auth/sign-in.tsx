import { ConclaveError, connect } from '@conclave/client';
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { firstEndpoint } from '../cluster/connection.ts';
import { Field } from '../design/controls.tsx';
import { Dialog } from '../design/dialog.tsx';
import { Callout, Failure } from '../design/feedback.tsx';
import { useSubmit } from '../design/use-submit.ts';
import { switchToken, token } from './token.ts';

/** Tries the token before it is stored, so that a typo gets an error next to the field. */
async function signIn(text: string): Promise<void> {
  const credentials = text.trim();
  try {
    const probe = await connect({ endpoints: [firstEndpoint()], credentials, identity: 'idempotency-key' });
    await probe.close();
  } catch (error) {
    if (!ConclaveError.is(error, 'UNAUTHENTICATED')) throw error;
    throw new Error('This token was refused. It may be incomplete, expired or revoked.', { cause: error });
  }
  switchToken(credentials);
}

/** Replaces the dashboard while the cluster requires a token that this tab does not have. */
export function SignInPage(): JSX.Element {
  const [text, setText] = useState('');
  const { error, isBusy, submit } = useSubmit(async () => signIn(text));
  useEffect(() => {
    document.title = 'Sign in · Conclave';
  }, []);
  return (
    <main class="sign-in">
      <img src="./icon.svg" alt="" />
      <h1>Sign in to Conclave</h1>
      <form class="panel stack" onSubmit={submit}>
        {token === null || error !== null ? null : (
          <Callout tone="warn">You were signed out because your token has expired or your access was revoked.</Callout>
        )}
        <TokenField value={text} onInput={setText} />
        <Failure error={error} />
        <button class="button primary" disabled={isBusy || !isSecureContext}>
          {isBusy ? 'Signing in…' : 'Sign in'}
        </button>
      </form>
      <p class="muted">
        No token? An admin can create one on the Access page, or with <code class="grant">conclave token create</code>
      </p>
    </main>
  );
}

/** Signs in to a cluster that does not require it, or replaces a token that is about to expire. */
export function SignInDialog({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const [text, setText] = useState('');
  return (
    <Dialog
      title="Sign in"
      action="Sign in"
      disabled={!isSecureContext}
      onClose={onClose}
      onSubmit={async () => signIn(text)}
    >
      <TokenField value={text} onInput={setText} />
    </Dialog>
  );
}

function TokenField({
  onInput,
  value,
}: {
  readonly value: string;
  readonly onInput: (text: string) => void;
}): JSX.Element {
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
