import { describeFailures, type FailedElection, groupFailures, parseFailedElection } from '@conclave/admin-tasks';
import { listEach } from '@conclave/client/internal';
import { isFailing, jobFolders } from '@conclave/formats';
import type { ReadonlySignal } from '@preact/signals';
import type { JSX } from 'preact';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import type { QueryResult } from '../../cluster/polling.ts';
import { type Findings, watchKeys } from '../../cluster/watch-keys.ts';
import { findNamespacesInUse } from '../../namespaces/coverage.ts';
import { Panel } from '../../panel.tsx';
import { keepScanning } from '../inbox/scan.ts';
import { Entries } from '../timeline/entries.tsx';
import type { Fold } from '../timeline/folding.ts';
import { firstRows } from './first-rows.tsx';

interface StoredFailure {
  readonly key: string;
  /** `undefined` until the record has been read, and `null` if it is invalid. */
  election?: FailedElection | null;
}

const maxReadsPerScan = 1_000;
const firstFailures = 3;

/** The covered elections and shards whose leaders fail. The inbox and the Locks page share them. */
export const failingElections: ReadonlySignal<QueryResult<Findings<FailedElection>>> = keepScanning((signal) => {
  const listRecords = watchKeys(signal, ({ key }): StoredFailure => ({ key }));
  return async () => {
    const folders = (await findNamespacesInUse('jobs', signal)).map((namespace) => namespace + jobFolders.terms);
    const { isPartial, items } = await listRecords(folders.filter((folder) => may.peek().readPrefix(folder)));
    const unread = items.filter(({ election }) => election === undefined);
    const requests = unread.slice(0, maxReadsPerScan).map(({ key }) => ({ select: key }));
    for (const [index, { entries }] of (await listEach(client, requests, { signal })).entries())
      unread[index]!.election = entries[0] === undefined ? null : parseFailedElection(entries[0]);
    return {
      items: items.flatMap(({ election }) => (election && isFailing(election, Date.now()) ? [election] : [])),
      isPartial: isPartial || unread.length > maxReadsPerScan,
    };
  };
});

/** Shows the failures of one election, or else of all. It takes no room while there are none. */
export function FailingLeaders({ name }: { readonly name?: string }): JSX.Element | null {
  const failing = failingElections.value.value?.items.filter((each) => name === undefined || each.name === name);
  const [shown, more] = firstRows('failing', groupFailures(failing ?? []), firstFailures);
  if (shown.length === 0) return null;
  return (
    <Panel title="Failing leaders" class="lock-panel" data={[failingElections.value]}>
      <Entries folds={shown.map((group): Fold => [describeFailures(group)])} empty="" />
      {more}
    </Panel>
  );
}
