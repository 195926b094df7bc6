import { z } from 'zod';

/** The document `settings`. Each instance checks it, and the cluster enforces the same schema. */
export const Settings: z.ZodObject<{ currency: z.ZodString; maxWaitMs: z.ZodInt }> = z.object({
  currency: z.string().length(3),
  /** How long a request waits for the lock on its order. */
  maxWaitMs: z.int().positive(),
});
