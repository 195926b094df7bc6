import { suggestName } from '@conclave/formats';
import type { JSX } from 'preact';
import { Callout } from '../design/feedback.tsx';
import { chosenNamespace, navigate, type PageName, route } from '../router.ts';
import { namespaces } from './coverage.ts';

/** Switching keeps the page and its view, but closes the selected item, which belongs to the previous namespace. */
export function NamespaceSwitcher({ page }: { readonly page: PageName }): JSX.Element | null {
  const choices = new Set(['', ...(namespaces.value ?? []), chosenNamespace.value]);
  if (choices.size === 1) return null;
  return (
    <select
      class={`select namespace-switcher ${chosenNamespace.value === '' ? '' : 'chosen'}`}
      aria-label="Namespace"
      value={chosenNamespace.value}
      onChange={({ currentTarget }) =>
        navigate(page, { namespace: currentTarget.value || null, show: route.value.query['show'] ?? null })
      }
    >
      {[...choices].map((prefix) => (
        <option key={prefix} value={prefix}>
          {prefix || 'All namespaces'}
        </option>
      ))}
    </select>
  );
}

/** Keeps the empty lists of a mistyped or deleted namespace from passing for good news. */
export function UnknownNamespace(): JSX.Element | null {
  const [chosen, known] = [chosenNamespace.value, namespaces.value];
  if (chosen === '' || known === null || known.includes(chosen)) return null;
  return (
    <Callout tone="warn">{`You have access to no namespace named ${chosen}${suggestName(chosen, known)}`}</Callout>
  );
}
