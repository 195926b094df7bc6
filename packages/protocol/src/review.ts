// Writes to managed configuration documents need a review. See docs/internals/configuration.md.

import { Revision } from './fields.ts';
import { limits } from './limits.ts';
import { ErrorBody } from './messages/requests.ts';
import { list, nullable, struct } from './schema/composites.ts';
import type { Infer } from './schema/schema.ts';

/** A review reads at most a document, its policy and its release. */
const keysPerDocument = 3;

/** Internal. A member's verdict on a command. */
export interface Review extends Infer<typeof Review> {}
export const Review = struct({
  /**
   * The state that the verdict holds for: the branch that runs, followed by the `modRevision` of each key that the
   * review read.
   */
  basis: list(Revision, 1 + keysPerDocument * limits.maxManagedDocuments),
  /** `null` if the command passed. */
  refusal: nullable(ErrorBody),
});
