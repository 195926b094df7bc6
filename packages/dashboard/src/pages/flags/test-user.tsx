import { type Flag, parseValue } from '@conclave/config/internal';
import type { loadFlags } from '@conclave/openfeature/internal';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { TextField } from '../../design/controls.tsx';

/** The entered text for each attribute of a user. */
export type TestUser = ReadonlyMap<string, string>;

type Engine = ReturnType<typeof loadFlags>;
type Context = Parameters<Engine['resolveAll']>[0] & {};

const maxAttributes = 30;

/** Asks for the attributes that the document's rules read. */
export function TestUserFields(props: {
  readonly text: string;
  readonly user: TestUser;
  readonly onChange: (user: TestUser) => void;
}): JSX.Element {
  const { onChange, text, user } = props;
  const used = Array.from(text.matchAll(/"var"\s*:[\s[]*"(?!\$flagd)([^"\\]+)"/g), ([, name = '']) => name);
  return (
    <fieldset class="test-user" aria-label="Test user">
      {[...new Set(['targetingKey', ...used])].slice(0, maxAttributes).map((name) => (
        <TextField
          key={name}
          label={name}
          placeholder="not set"
          value={user.get(name) ?? ''}
          onInput={(value) => onChange(new Map(user).set(name, value))}
        />
      ))}
    </fieldset>
  );
}

/** Loads the document into the engine of `@conclave/openfeature`, whose code is fetched on first use. */
export function useEngine(text: string | null): { readonly engine: Engine | null; readonly error: unknown } {
  const [loaded, setLoaded] = useState<{ text: string; engine: Engine | null; error: unknown } | null>(null);
  useEffect(() => {
    if (text === null) return;
    import('@conclave/openfeature/internal')
      .then((module) => setLoaded({ text, engine: module.loadFlags(JSON.parse(text)), error: null }))
      .catch((error: unknown) => setLoaded({ text, engine: null, error }));
  }, [text]);
  return loaded !== null && loaded.text === text ? loaded : { engine: null, error: null };
}

/** Returns the variant that a provider would choose, or `null` if it would return the default in the code. */
export function evaluate(engine: Engine, { name, variants }: Flag, user: TestUser): string | null {
  const [example = 'false'] = variants.values();
  const value = JSON.parse(example) as boolean;
  return engine.resolve(typeof value as 'boolean', name, value, toContext(user)).variant ?? null;
}

/** Nests attributes such as `company.plan`. The objects have no prototype, because the names come from the document. */
function toContext(user: TestUser): Context {
  const context = Object.create(null) as Context;
  for (const [name, text] of user) {
    if (text.trim() === '') continue;
    const path = name.split('.');
    let parent: Record<string, unknown> = context;
    for (const step of path.slice(0, -1)) parent = parent[step] = Object.assign(Object.create(null), parent[step]);
    parent[path.at(-1) as string] = parseValue(name, text.trim());
  }
  return context;
}
