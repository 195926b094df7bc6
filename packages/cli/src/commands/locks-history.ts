import type { LockInfo } from '@conclave/client/admin';
import { inspectLockActivity, type LockActivity, type LostLock, listLostLocks } from '@conclave/client/internal';
import { formatElapsed } from '@conclave/formats';
import type { Connection } from '../client.ts';
import { type Cell, printLine, printTable } from '../output.ts';

const maxLosses = 10;
const maxPrintedRequests = 10;

/** The ended requests that the member remembers, and the losses that the cluster has recorded. Newest first. */
export interface LockHistory extends Pick<LockActivity, 'requests'> {
  readonly lost: readonly Omit<LostLock, 'locks'>[];
}

export async function fetchHistory({ call, client }: Connection, { kind, nameBytes }: LockInfo): Promise<LockHistory> {
  const [{ requests }, lost] = await Promise.all([
    inspectLockActivity(client, nameBytes, { kind, ...call }),
    listLostLocks(client, { lock: { kind, name: nameBytes }, limit: maxLosses, ...call }),
  ]);
  return { requests, lost: lost.map(({ locks: _locks, ...loss }) => loss) };
}

/** Returns the fence of the last hold that is known to have ended, if that was revoked. Otherwise `null`. */
export function findRevokedFence({ lost: [last], requests }: LockHistory): number | null {
  if (last?.cause !== 'revoked') return null;
  return requests.some(({ fence }) => fence !== null && fence > last.fence) ? null : last.fence;
}

export function printHistory({ lost, requests }: LockHistory): void {
  const rows = requests.slice(0, maxPrintedRequests).map((request): Cell[] => {
    const { end, endedAt, fence, grantedAt, owner, process, queuedAt, session } = request;
    const times = [between(queuedAt, grantedAt ?? endedAt), grantedAt && between(grantedAt, endedAt)];
    return [end, session, fence, endedAt, ...times, owner, process];
  });
  if (rows.length > 0)
    printTable([[], ['RECENT', 'SESSION', 'FENCE', 'ENDED', 'WAITED', 'HELD', 'PRINCIPAL', 'CLIENT'], ...rows]);
  for (const { by, cause, explanation, fence, lostAt, owner, process, reason, session, since } of lost) {
    printLine('');
    printLine(`session ${session} lost fence ${fence} at ${lostAt.toISOString()}, after ${between(since, lostAt)}`);
    const details = Object.entries({ cause, by, reason, principal: owner, client: process, explanation });
    printTable(details.filter(([, value]) => value !== null).map((cells) => ['', ...cells]));
  }
}

function between(start: Date, end: Date): string {
  return formatElapsed(Math.max(0, end.getTime() - start.getTime()));
}
