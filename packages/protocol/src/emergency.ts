// The way back from a bad configuration value must stay open when disks, quotas or tables are full. A write asks for
// that by its reason, which the history keeps. Any writer can ask, so each resource has only a bounded reserve.

import { configKeys } from './config-keys.ts';
import { limits } from './limits.ts';
import type { Operation } from './operations/operation.ts';
import { truncateUtf8 } from './schema/utf8.ts';

type Label = 'rollback' | `rollback to revision ${number}` | 'forced';

/** A forced change writes each document, its policy and its release. */
const maxSteps = 3 * limits.maxManagedDocuments;

/** Returns the kind of emergency that the reason of a write names, or `null` for an ordinary write. */
export function emergencyOf(reason: string | null | undefined): 'rollback' | 'forced' | null {
  if (!reason || !/^(?:rollback(?: to revision \d+)?|forced)(?::|$)/.test(reason)) return null;
  return reason.startsWith('forced') ? 'forced' : 'rollback';
}

/** Returns a reason that names an emergency, followed by as much of the writer's own reason as fits. */
export function emergencyReason(label: Label, reason?: string | null): string {
  if (!reason) return label;
  return emergencyOf(reason) === null ? truncateUtf8(`${label}: ${reason}`, limits.maxReasonBytes) : reason;
}

/** Returns whether a write names an emergency, and puts only configuration documents and their records. */
export function isEmergencyWrite(reason: string | null | undefined, operation: Operation): boolean {
  if (emergencyOf(reason) === null || (operation.type !== 'put' && operation.type !== 'txn')) return false;
  const steps = operation.type === 'put' ? [operation] : [...operation.then, ...operation.else];
  return (
    steps.length <= maxSteps &&
    steps.every((step) => step.type !== 'put' || String.fromCharCode(...step.key).includes(configKeys.document))
  );
}
