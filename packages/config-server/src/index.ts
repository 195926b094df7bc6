export { Controller, type ControllerOptions } from './controller.ts';
export { parsePolicy } from './record-shapes.ts';
export { ReleaseCensus } from './release-census.ts';
export { type Problem, review, type Validation } from './review.ts';
export { ValidatorMemory } from './validator-memory.ts';
export type { Summarize } from './webhooks/change-summary.ts';
export type { Message, Reply } from './webhooks/delivery.ts';
export { Notifier } from './webhooks/notifier.ts';
