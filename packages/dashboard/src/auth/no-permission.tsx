import type { JSX } from 'preact';
import { Empty } from '../design/feedback.tsx';

/** Stands in for a page or panel that the user may not see. `needs` is the missing grant, as the CLI spells it. */
export function NoPermission({ needs }: { readonly needs: string }): JSX.Element {
  return (
    <section class="panel">
      <Empty title="You don’t have access to this">
        Ask an admin for a role that grants <code class="grant">{needs}</code>
      </Empty>
    </section>
  );
}
