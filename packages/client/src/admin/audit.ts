import { checkArgumentCount, integer, needsValue, oneOf, type Rules, revisionNumber, toText } from '@conclave/formats';
import {
  type AuditRecord,
  type AuditSubject,
  auditKey,
  auditSubjects,
  limits,
  type Revision,
} from '@conclave/protocol';
import { listKeyHistory } from '../admin/key-history.ts';
import { type CallOptions, callRules } from '../call/call.ts';
import type { Client } from '../client.ts';
import { beginCall, unwrap } from '../client-handle.ts';

/** An administrative action, such as a change to the access rules or the revocation of a lock. */
export interface AuditEntry {
  readonly revision: Revision;
  /** Time on the leader's wall clock. */
  readonly time: Date;
  /** `null` if the client was not authenticated. */
  readonly principal: string | null;
  readonly subject: AuditSubject;
  /** The type of the operation, such as `lockRevoke`. */
  readonly action: string;
  /** One line per change, such as `delete role payments`. */
  readonly details: readonly string[];
  readonly reason: string | null;
}

/** Options for `listAuditEntries`. */
export interface ListAuditEntriesOptions extends CallOptions {
  /** Default: all subjects. */
  readonly subject?: AuditSubject;
  /** Maximum number of entries, 1 to 1,000. Default: 100. */
  readonly limit?: number;
  /**
   * Returns only entries before this revision. Pass the last entry's revision to get the next page. Default: starts at
   * the newest.
   */
  readonly before?: Revision;
}

const trailRules: Rules<ListAuditEntriesOptions> = {
  ...callRules,
  subject: needsValue(oneOf(...auditSubjects)),
  limit: integer(1, limits.maxListEntries),
  before: needsValue(revisionNumber),
};

/** Returns the administrative actions that have not been compacted, newest first. Requires `admin`. */
export async function listAuditEntries(client: Client, options: ListAuditEntriesOptions = {}): Promise<AuditEntry[]> {
  checkArgumentCount('listAuditEntries', arguments, 2);
  const { root } = unwrap(client);
  const { limit = 100, subject, ...call } = beginCall(client, options, trailRules);
  const keys = (subject === undefined ? auditSubjects : [subject]).map(auditKey);
  const histories = await Promise.all(keys.map(async (key) => listKeyHistory(root, key, { ...call, limit })));
  const entries: AuditEntry[] = [];
  for (const { entry, revision } of histories.flatMap(({ revisions }) => revisions)) {
    if (entry === null) continue;
    const { wallTimeMs, ...record } = JSON.parse(toText(entry.value)) as AuditRecord;
    entries.push({ revision, time: new Date(wallTimeMs), ...record });
  }
  return entries.toSorted((a, b) => b.revision - a.revision).slice(0, limit);
}
