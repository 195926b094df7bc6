import type { JSX } from 'preact';
import { may } from '../../auth/user.ts';
import { hrefTo } from '../../router.ts';

/** A link to a key, or only its name if the user may not read it. `text` replaces the name. */
export function KeyLink({ name, text = name }: { readonly name: string; readonly text?: string }): JSX.Element {
  if (!may.value.readKey(name)) return <span class="mono">{text}</span>;
  return (
    <a class="mono" href={hrefTo('keys', { key: name, prefix: name.replace(/[^/]*$/, '') })}>
      {text}
    </a>
  );
}
