import { listInstances, type Policy } from '@conclave/config';
import { checkApprovers, checkLabels, keyOf } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { may, user } from '../../auth/user.ts';
import { client, clientIn } from '../../cluster/connection.ts';
import { type Reading, useQuery } from '../../cluster/polling.ts';
import { useRead } from '../../cluster/use-read.ts';
import { Callout } from '../../design/feedback.tsx';
import type { Document } from './document.ts';
import { InstanceList } from './instances.tsx';

/**
 * Warns about the names in a policy that match nothing, and about instances that reject the stable value. `isVerbose`
 * also says which names the user may not check.
 */
export function useWarnings(document: Document, policy: Policy | null, isVerbose: boolean): [JSX.Element, Reading[]] {
  const [space, steps] = [clientIn(document.namespace), policy?.rollout?.steps ?? []];
  const version = JSON.stringify([policy?.approval, policy?.people, policy?.allowedAuthors, user.value?.rulesIndex]);
  const approvers = useRead(version, (signal) =>
    checkApprovers(client, keyOf(space, document.name), policy ?? {}, { signal }),
  );
  const fleet = useQuery(may.value.readPrefix(document.instances) ? steps.join() : null, async (signal) => ({
    labels: await checkLabels(space, document.name, steps, { signal }),
    instances: await listInstances(space, document.name, { signal }),
  }));
  const names = (approvers.value ?? []).flatMap(({ setting, text }) => (setting !== null || isVerbose ? text : []));
  const rejecting = (fleet.value?.instances ?? []).flatMap(({ error, id }) =>
    error === undefined ? [] : { id, reason: error },
  );
  const view = (
    <>
      {[...new Set([...names, ...(fleet.value?.labels ?? [])])].map((text) => (
        <Callout key={text} tone="warn">
          {`${text.charAt(0).toUpperCase()}${text.slice(1)}${text.endsWith('?') ? '' : '.'}`}
        </Callout>
      ))}
      {rejecting.length === 0 ? null : (
        <Callout tone="warn">
          <strong>These instances reject the stable value:</strong>
          <InstanceList instances={rejecting} />
        </Callout>
      )}
    </>
  );
  return [view, [approvers, fleet]];
}
