import type { ComponentChildren, JSX } from 'preact';
import { UnlessOutage } from '../connection-status.tsx';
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
  /** Whether the user may read everything that the list could show. Default: `true`. */
  readonly seesAll?: boolean;
  readonly children?: ComponentChildren;
}

/** Stands in for an empty list. It claims that there is nothing only if the user and the page could tell. */
export function NoneFound({ children, seesAll = true, title }: NoneFoundProps): JSX.Element {
  return (
    <UnlessOutage>
      {seesAll ? (
        <Empty title={title}>{children}</Empty>
      ) : (
        <Empty title={`${title} among those that you may read`}>
          Your roles do not let you list them all. {children}
        </Empty>
      )}
    </UnlessOutage>
  );
}
