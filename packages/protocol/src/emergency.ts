// The way back from a bad configuration value must stay open when disks, quotas or tables are full. A write asks for
// that with its `emergency`, which the history keeps. Any writer can ask, so each resource has only a bounded reserve.

import { configKeys } from '@conclave/formats';
import type { Emergency } from './fields.ts';
import { limits } from './limits.ts';
import type { Operation } from './operations/operation.ts';

/** A forced change writes each document, its policy and its release. */
const maxSteps = 3 * limits.maxManagedDocuments;

/** Returns whether a write names an emergency, and puts only configuration documents and their records. */
export function isEmergencyWrite(emergency: Emergency | null | undefined, operation: Operation): boolean {
  if (!emergency || (operation.type !== 'put' && operation.type !== 'txn')) return false;
  const steps = operation.type === 'put' ? [operation] : [...operation.then, ...operation.else];
  return (
    steps.length <= maxSteps &&
    steps.every((step) => step.type !== 'put' || String.fromCharCode(...step.key).includes(configKeys.document))
  );
}
