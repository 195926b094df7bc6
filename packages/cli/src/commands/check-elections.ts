// Finds the elections and shards whose leaders fail.
import { whoami } from '@conclave/client/admin';
import { groupFailures, listFailingElections } from '@conclave/operator';
import type { Connection } from '../client.ts';
import { quoteForShell } from '../output.ts';
import type { Finding } from './check-finding.ts';

/** @param isWaiting Reports only notes, because a failing leader is no reason to hold up the restart of a member. */
export async function checkElections({ call, client }: Connection, isWaiting: boolean): Promise<Finding[]> {
  if ((await whoami(client, call)).ranges('keys read').length === 0)
    return [
      { severity: 'note', message: 'The elections were not checked.', remedy: 'That needs the permission keys read.' },
    ];
  return groupFailures(await listFailingElections(client, call)).map(({ elections: [first], subject }) => ({
    severity: isWaiting ? 'note' : 'problem',
    message: `Since ${first.since.toISOString()}, ${subject} failed in every term, last on ${first.by}: ${first.error}`,
    remedy: `The work resumes by itself once you have fixed the cause (see \`conclave locks inspect ${quoteForShell(first.name)}\`).`,
    runbook: 'locks',
  }));
}
