import type { ComponentChildren, JSX } from 'preact';
import { Empty } from '../design/feedback.tsx';

/** Stands in for a page or panel that the user may not see. `needs` is the missing grant, as the CLI spells it. */
export function NoPermission({ needs }: { readonly needs: string }): JSX.Element {
  return (
    <section class="panel">
      <MissingGrant needs={needs} />
    </section>
  );
}

/** Like `NoPermission`, inside a panel. */
export function MissingGrant({ needs }: { readonly needs: string }): JSX.Element {
  return (
    <Empty title="You don’t have access to this">
      Ask an admin for a role that grants <code class="grant">{needs}</code>
    </Empty>
  );
}

interface NoneFoundProps {
  readonly title: string;
  /** Whether the user may read everything that the list could show. */
  readonly seesAll: boolean;
  readonly children?: ComponentChildren;
}

/** Stands in for an empty list. It claims that there is nothing only to a user who could tell. */
export function NoneFound({ children, seesAll, title }: NoneFoundProps): JSX.Element {
  if (seesAll) return <Empty title={title}>{children}</Empty>;
  return (
    <Empty title={`${title} among those that you may read`}>Your roles do not let you list them all. {children}</Empty>
  );
}
