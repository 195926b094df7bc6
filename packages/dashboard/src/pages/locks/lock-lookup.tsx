import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { Segments } from '../../design/controls.tsx';
import { navigate } from '../../router.ts';
import { kinds } from './labels.tsx';

/** Opens a lock by name, for a user whose grants name single locks. Listing requires `read` on a prefix. */
export function LockLookup(): JSX.Element {
  const offered = may.value.unlistedLockKinds;
  const [kind, setKind] = useState<string>(offered[0] ?? 'lock');
  const [name, setName] = useState('');
  const open = (event: Event): void => {
    event.preventDefault();
    navigate('locks', { kind, lock: name });
  };
  const options = Object.fromEntries(offered.map((option) => [option, kinds[option]]));
  return (
    <section class="panel" aria-labelledby="lookup">
      <header>
        <h2 id="lookup">Find by name</h2>
      </header>
      <form class="body stack" onSubmit={open}>
        <p class="muted">Your roles name single {kind}s, which cannot be listed. Enter a full name to see one.</p>
        <div class="toolbar">
          {offered.length < 2 ? null : <Segments label="Kind" options={options} value={kind} onChange={setKind} />}
          <input
            class="input mono grow"
            type="search"
            aria-label={`Name of the ${kind}`}
            required
            value={name}
            onInput={({ currentTarget }) => setName(currentTarget.value)}
          />
          <button class="button">Show</button>
        </div>
      </form>
    </section>
  );
}
