import type { Environment } from '@conclave/client/internal';
import { sharedWeakMap } from '@conclave/formats';

/** The connections whose application has decrypted secrets. Its errors may quote them, so reports leave errors out. */
export const secretHolders: WeakMap<Environment, true> = sharedWeakMap('secret-holders');
