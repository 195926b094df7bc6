import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { Callout, Empty } from './design/feedback.tsx';

type View = () => JSX.Element;

const loaders: (() => void)[] = [];

/** Returns a page whose code is not part of the first load. */
export function lazyPage(importView: () => Promise<View>): View {
  const Loading: View = () => {
    load();
    return <Empty title="Loading…" />;
  };
  const current = signal(Loading);
  let loading: Promise<void> | undefined;
  const show = (view: View): void => void (current.value = view);
  const load = (): void => void (loading ??= importView().then(show, () => show(Unavailable)));
  loaders.push(load);
  return () => <current.value />;
}

/** Loads every page now, because the member that serves them may be down when an operator needs one. */
export function preloadPages(): void {
  for (const load of loaders) load();
}

/** Browsers remember a failed import, so only a reload helps. */
function Unavailable(): JSX.Element {
  return (
    <Callout tone="bad">
      This page could not be loaded from {location.host}. Reload it, or open the dashboard of another member.
    </Callout>
  );
}
