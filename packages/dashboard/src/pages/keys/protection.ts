import type { Policy, Release } from '@conclave/config';
import { isOpen, requiresRelease } from '@conclave/config/internal';
import { may } from '../../auth/user.ts';
import { documentAt } from '../config/document.ts';
import { useEntry } from './queries.ts';

/** Why the user cannot do something to a document, or `null` if nothing is known to prevent it. */
export interface Protection {
  readonly fromDeletion: string | null;
  /** Applies once the document has been deleted. */
  readonly fromRestoring: string | null;
}

/** Follows the policy and the release of a key that is a document. `name` must not change between renders. */
export function useProtection(name: string): Protection {
  const document = documentAt(name);
  const policy = (useEntry(document?.policy ?? null)?.entry?.json() as Policy | undefined) ?? null;
  const release = useEntry(document?.release ?? null)?.entry;
  if (document === null || policy === null) return { fromDeletion: null, fromRestoring: null };
  if (may.value.writeKey(document.policy) && may.value.writeKey(document.release)) {
    const isBusy = isOpen((release?.json() ?? null) as Release | null);
    return { fromDeletion: isBusy ? 'No deletion during a release' : null, fromRestoring: null };
  }
  return {
    fromDeletion: 'Only an owner can delete it',
    fromRestoring: requiresRelease(policy) ? 'Only an owner, who may edit the policy, can restore it.' : null,
  };
}
