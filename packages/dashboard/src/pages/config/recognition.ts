import { namespaces } from '../../namespaces/coverage.ts';
import type { Document } from './document.ts';

/**
 * Tells a document from a key such as `nginx/config/site.conf`. In the root and in a created namespace, the key
 * decides, so that a damaged document can be found. Under any other prefix, the value must also be JSON.
 */
export function isDocument(document: Document | null, isJson: boolean): boolean {
  return document !== null && (isJson || ['', ...(namespaces.value ?? [])].includes(document.namespace));
}
