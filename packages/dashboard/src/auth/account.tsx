import type { AccessInfo } from '@conclave/client/admin';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { author, setAuthor } from '../cluster/connection.ts';
import { TextField } from '../design/controls.tsx';
import { Dialog } from '../design/dialog.tsx';
import { Callout, Failure } from '../design/feedback.tsx';
import { Icon } from '../design/icon.tsx';
import { nowMs, Until } from '../design/time.tsx';
import { isRenewing, signInFailure } from './provider.ts';
import { GrantList, RoleList } from './rule-lists.tsx';
import { SignInDialog } from './sign-in.tsx';
import { credentials, signOut } from './token.ts';
import { user } from './user.ts';

/** Shows who the user is. Signing out works even while no member is reachable. */
export function AccountButton(): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const close = (): void => setOpen(false);
  const name = credentials === null ? 'Not signed in' : (user.value?.principal ?? 'Signed in');
  return (
    <>
      <button type="button" class="button quiet" aria-label={`Account: ${name}`} onClick={() => setOpen(true)}>
        <Icon name="user" />
        <span class="truncate">{name}</span>
      </button>
      {isOpen && credentials === null ? <Anonymous onClose={close} /> : null}
      {isOpen && credentials !== null ? (
        <Dialog title="Your account" action="Sign out" onClose={close} onSubmit={async () => signOut()}>
          {user.value && <Account identity={user.value} />}
        </Dialog>
      ) : null}
    </>
  );
}

function Account({ identity }: { readonly identity: AccessInfo }): JSX.Element {
  const { expiresAt, grants, mode, principal, roles } = identity;
  return (
    <dl class="facts">
      <dt>Signed in as</dt>
      <dd>
        <strong>{principal}</strong>
        <p class="muted">Your changes carry this verified name.</p>
      </dd>
      <dt>Token expires</dt>
      <dd>
        {expiresAt === null ? 'never' : <Until timeMs={expiresAt.getTime()} />}
        {isRenewing.value ? <p class="muted">This tab renews it automatically.</p> : null}
      </dd>
      <dt>Roles</dt>
      <dd>
        <RoleList roles={roles} />
      </dd>
      <dt>Permissions</dt>
      <dd>{mode === 'enforce' ? <GrantList grants={grants} /> : 'This cluster does not enforce access rules.'}</dd>
    </dl>
  );
}

function Anonymous({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const [name, setName] = useState(author);
  const [isSigningIn, setSigningIn] = useState(false);
  if (isSigningIn) return <SignInDialog onClose={onClose} />;
  return (
    <Dialog
      title="You are not signed in"
      action="Save name"
      disabled={name.trim() === ''}
      onClose={onClose}
      onSubmit={async () => setAuthor(name.trim())}
    >
      <TextField
        label="Your name"
        hint="Recorded with your changes. It is not verified unless you sign in."
        value={name}
        maxLength={maxNameLength}
        onInput={setName}
      />
      <button type="button" class="button" onClick={() => setSigningIn(true)}>
        <Icon name="key" />
        Sign in
      </button>
    </Dialog>
  );
}

/** An author has at most 128 bytes, and one UTF-16 code unit takes up to three. */
const maxNameLength = 42;
const warningMs = 300_000;

/** Gives the user time to save an edit before the token expires. Also reports a failed sign-in to an open cluster. */
export function AccountBanner(): JSX.Element | null {
  const [isOpen, setOpen] = useState(false);
  const expiresMs = user.value?.expiresAt?.getTime();
  if (credentials === null) return <Failure error={signInFailure.value} />;
  if (expiresMs === undefined || isRenewing.value || expiresMs - nowMs.value > warningMs) return null;
  return (
    <Callout tone="warn">
      <strong>
        Your token expires <Until timeMs={expiresMs} />.
      </strong>{' '}
      Save your changes, then{' '}
      <button type="button" class="link" onClick={() => setOpen(true)}>
        sign in again
      </button>
      .{isOpen ? <SignInDialog onClose={() => setOpen(false)} /> : null}
    </Callout>
  );
}
