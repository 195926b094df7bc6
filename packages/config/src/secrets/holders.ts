import type { Environment } from '@conclave/client/internal';

/** The connections whose application has decrypted secrets. Its errors may quote them, so reports leave errors out. */
export const secretHolders: WeakSet<Environment> = new WeakSet();
