import type { Client, ReadOptions } from '@conclave/client';
import { listEach } from '@conclave/client/internal';
import { jobLogFolder, type LoggedAction, maxLoggedActions, parseLoggedAction } from '../job-log.ts';
import { attribution, moment, sentences, type TimelineEntry } from './entry.ts';

export interface JobAction extends LoggedAction {
  readonly namespace: string;
}

const words: Readonly<Record<LoggedAction['action'], readonly [subject: string, verb: string]>> = {
  run: ['A run of the job', 'requested'],
  withdraw: ['A requested run of the job', 'withdrawn'],
  stop: ['A run of the job', 'stopped'],
  pause: ['The job', 'paused'],
  resume: ['The job', 'resumed'],
  delete: ['The job', 'deleted'],
};

export async function readJobActions(
  root: Client,
  namespaces: readonly string[],
  read: ReadOptions,
): Promise<JobAction[]> {
  const ranges = namespaces.map((namespace) => ({
    select: { prefix: namespace + jobLogFolder },
    limit: maxLoggedActions,
    reverse: true,
  }));
  return (await listEach(root, ranges, read)).flatMap(({ entries }, index) =>
    entries
      .flatMap((entry) => parseLoggedAction(entry) ?? [])
      .map((each) => ({ ...each, namespace: namespaces[index]! })),
  );
}

export function describeJobAction({
  action,
  at,
  by,
  failure,
  kind,
  name,
  namespace,
  reason,
}: JobAction): TimelineEntry {
  const [subject, verb] = words[action];
  return {
    kind: 'action',
    tone: '',
    ...moment(at),
    namespace,
    title: `${subject} ${name} was ${verb}`,
    detail: sentences(verb + attribution(by, reason), failure === null ? '' : `its last failure was ${failure}`),
    target: { type: 'job', kind, name, namespace },
  };
}
