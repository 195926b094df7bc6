import { namespaces } from '../../namespaces/coverage.ts';
import { validateJson } from '../keys/value.ts';
import type { Document } from './document.ts';

/**
 * Tells a document from a key such as `nginx/config/site.conf`. In the root and in a created namespace, the key
 * decides, so that a damaged document can be found. Under any other prefix, the value must also be JSON.
 */
export function isDocument(document: Document | null, value: Uint8Array | undefined): boolean {
  if (document === null) return false;
  if (document.namespace === '' || namespaces.value?.includes(document.namespace) === true) return true;
  return value !== undefined && validateJson(value) === null;
}
