export { Controller, type ControllerOptions } from './controller.ts';
export { parsePolicy } from './record-shapes.ts';
export { type Problem, review, type Validate, type Validation } from './review.ts';
