import { fromLatin1, toLatin1, toUnicodeEscapes, truncateUtf8 } from '@conclave/formats';
import {
  type AuditedAction,
  type AuditRecord,
  auditKey,
  describeAction,
  type Incident,
  type Operation,
  type QuotaSet,
  type Result,
  type RuleChange,
  statsLimits,
} from '@conclave/protocol';
import type { ApplyContext } from '../apply-context.ts';
import { addIncident } from '../incidents.ts';
import { activateRetention } from '../keys/retention.ts';
import { writeKey } from '../keys/write.ts';
import type { State } from '../state.ts';
import { findBypasses } from './bypasses.ts';

/** Limit on the total length of a record's details. Even fully escaped, they stay below `maxValueBytes`. */
const maxDetailCharacters = 131_072;

/** The changes of rules that set up an application. They are frequent, and must not push others out of the timeline. */
const grants: ReadonlySet<RuleChange['type']> = new Set(['roleSet', 'principalSet', 'tokenAdd']);

interface Action extends AuditedAction {
  /** Its entries in the timeline. */
  readonly incidents: readonly (Pick<Incident, 'kind' | 'document'> & Pick<AuditedAction, 'details'>)[];
}

/** Returns the action to record if the operation takes effect, or `null`. Call it before the operation runs. */
export function auditedAction(state: State, context: ApplyContext, operation: Operation): Action | null {
  const { principal } = context;
  const { type } = operation;
  if (context.review === 'passed') {
    const incidents = findBypasses(state, operation).map((bypass) => ({ kind: 'bypass', ...bypass }));
    const details = incidents.flatMap((bypass) => bypass.details);
    return incidents.length === 0 ? null : { subject: 'approvals', action: type, details, incidents };
  }
  if (type === 'put') return null;
  // A restore bypasses the log, so the first entry of the new cluster stands for it.
  if (type === 'memberSeed' && state.counters.incarnation > 1) {
    const details = [`restore the cluster from a backup, as incarnation ${state.counters.incarnation}`];
    return {
      subject: 'members',
      action: 'restore',
      details,
      incidents: [{ kind: 'restore', document: null, details }],
    };
  }
  // The leader compacts when memory is short. Any writer could cause that often enough to push out older records.
  if (type === 'compact' && operation.keepExtended && principal === null) return null;
  if (type === 'leaseRevoke' || type === 'sessionClose') {
    const lease = state.leases.get(type === 'leaseRevoke' ? operation.lease : operation.session);
    if (lease?.owner === principal) return null;
  }
  const action = describeAction(operation);
  if (action === null) return null;
  const kind = state.cluster.isSeeded ? incidentKindOf(action, operation) : null;
  // Only admins may read the contents of the rules, which follow the name of a role, a principal or an issuer.
  const details = action.details.map((line) => (type === 'rulesSet' ? line.replace(/ to [[{].*/s, '') : line));
  const document = type === 'quotaSet' ? solePrefixOf(operation) : null;
  return { ...action, incidents: kind === null ? [] : [{ kind, document, details }] };
}

/** Returns the prefix that all of the changes concern, or `null` if there is none. */
function solePrefixOf({ prefixes, principals }: QuotaSet): Uint8Array | null {
  const [name = '', ...others] = new Set(prefixes.map(({ prefix }) => toLatin1(prefix)));
  return name === '' || others.length + principals.length > 0 ? null : fromLatin1(name);
}

/** Returns `null` if the action is routine, or the timeline shows it in another way, as a lost lock or a repair. */
function incidentKindOf({ subject }: AuditedAction, operation: Operation): string | null {
  if (subject === 'locks' || subject === 'sessions' || operation.type === 'memberRepair') return null;
  // Kubernetes compacts through the etcd API every five minutes.
  if (operation.type === 'compact' && operation.keepExtended) return null;
  if (operation.type === 'quotaSet' && operation.prefixes.length + operation.principals.length > 0) return 'quotas';
  const isGrant = operation.type === 'rulesSet' && operation.changes.every(({ type }) => grants.has(type));
  return isGrant ? 'grants' : operation.type === 'namespaceSet' ? 'namespaces' : subject;
}

/** Records an action for the timeline and in the audit trail, unless the result shows that it changed nothing. */
export function recordAction(
  state: State,
  context: ApplyContext,
  { incidents, ...action }: Action,
  result: Result | null,
): void {
  // The members' own commands have no result.
  if (!(result === null ? context.membersChanged || action.action === 'leaderTransfer' : hadEffect(context, result)))
    return;
  const { principal, reason, wallTimeMs } = context;
  // A client without credentials chooses its own name.
  const author = principal ?? (context.author === null ? null : `${context.author} (unverified)`);
  for (const { details, document, kind } of incidents) {
    const text = `${author === null ? '' : `by ${author}: `}${details.join(', ')}${reason ? `. Reason: ${reason}` : ''}`;
    const severity = kind === 'bypass' || kind === 'restore' ? 'warning' : 'note';
    const detail = truncateUtf8(text, statsLimits.maxAlarmDetailBytes);
    addIncident(state, { kind, severity, member: null, document, sinceMs: wallTimeMs, untilMs: wallTimeMs, detail });
  }
  // A cluster that does not use access control keeps no audit trail.
  if (principal === null && state.rules.current.mode === 'off' && action.action !== 'rulesSet') return;
  context.action = { ...action, principal, reason, wallTimeMs };
  const details = action.details.map((line) => line.slice(0, maxDetailCharacters / action.details.length));
  const record: AuditRecord = { ...context.action, details };
  activateRetention(state);
  const key = auditKey(action.subject);
  writeKey(state, context, key, state.keys.get(key), toAsciiJson(record), 0, false);
}

function hadEffect(context: ApplyContext, result: Result): boolean {
  if ('changed' in result) return result.changed;
  if (result.type === 'lockRevoke') return result.revoked;
  if (result.type === 'leaseRevoke') return result.existed;
  return result.type !== 'rulesSet' || result.revision === context.revision;
}

function toAsciiJson(record: AuditRecord): Uint8Array {
  const json = JSON.stringify(record);
  return fromLatin1(json.replaceAll(/[^ -~]/g, toUnicodeEscapes));
}
