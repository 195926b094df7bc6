import {
  type AuditedAction,
  type AuditRecord,
  auditKey,
  describeAction,
  type Operation,
  type Result,
} from '@conclave/protocol';
import type { ApplyContext } from '../apply-context.ts';
import { fromLatin1 } from '../encoding/key-bytes.ts';
import { activateRetention } from '../keys/retention.ts';
import { writeKey } from '../keys/write.ts';
import type { State } from '../state.ts';

/** Limit on the total length of a record's details. Even fully escaped, they stay below `maxValueBytes`. */
const maxDetailCharacters = 131_072;

/** Returns the action to record if the operation takes effect, or `null`. Call it before the operation runs. */
export function auditedAction(state: State, context: ApplyContext, operation: Operation): AuditedAction | null {
  const { principal } = context;
  const { type } = operation;
  if (type === 'put') return null;
  // The leader compacts when memory is short. Any writer could cause that often enough to push out older records.
  if (type === 'compact' && operation.keepExtended && principal === null) return null;
  if (type === 'leaseRevoke' || type === 'sessionClose') {
    const lease = state.leases.get(type === 'leaseRevoke' ? operation.lease : operation.session);
    if (lease?.owner === principal) return null;
  }
  // A cluster that does not use access control keeps no audit trail.
  const isAudited = principal !== null || state.rules.current.mode !== 'off' || type === 'rulesSet';
  return isAudited ? describeAction(operation) : null;
}

/** Writes the audit record, unless the result shows that the operation changed nothing. */
export function recordAction(state: State, context: ApplyContext, action: AuditedAction, result: Result | null): void {
  // The leader's own commands have no result.
  if (!(result === null ? context.membersChanged : hadEffect(result))) return;
  const { principal, reason, wallTimeMs } = context;
  context.action = { ...action, principal, reason, wallTimeMs };
  const details = action.details.map((line) => line.slice(0, maxDetailCharacters / action.details.length));
  const record: AuditRecord = { ...context.action, details };
  activateRetention(state);
  const key = auditKey(action.subject);
  writeKey(state, context, key, state.keys.get(key), toAsciiJson(record), 0, false);
}

function hadEffect(result: Result): boolean {
  if ('changed' in result) return result.changed;
  if (result.type === 'lockRevoke') return result.revoked;
  if (result.type === 'leaseRevoke') return result.existed;
  return result.type !== 'rulesSet' || result.succeeded;
}

function toAsciiJson(record: AuditRecord): Uint8Array {
  const json = JSON.stringify(record);
  return fromLatin1(json.replaceAll(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`));
}
