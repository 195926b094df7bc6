// The parts that this project's other packages need. Not a stable API.

export { configKeys } from '@conclave/protocol';
export { deleteReports, type Fleet, lacksLabel, progressOf, readFleet } from './fleet.ts';
export { configLimits, percentOf, policyKey, releaseKey, releaseSettings, selects } from './records.ts';
export { isAt, keyOf, readReleased, readStored, recordsUnchanged } from './stored-document.ts';
export { type ReleaseChange, rolledBack, toReason, transition } from './transition.ts';
