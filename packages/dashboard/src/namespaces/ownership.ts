// Keys, prefixes and lock names are in the form that `formatKey` returns.
import { configKeys } from '@conclave/formats';
import { documentAt } from '../pages/config/document.ts';
import { parseKey, textOfName } from '../pages/keys/key-name.ts';

const recordPrefixes = [configKeys.policy, configKeys.release, configKeys.instances];

export function startsWith(name: string, prefix: string): boolean {
  const bytes = parseKey(name);
  return parseKey(prefix).every((byte, index) => bytes[index] === byte);
}

export interface Owner {
  /** Empty for the root. */
  readonly prefix: string;
  /** `false` for the root, and for the prefix of a document that is in no namespace. */
  readonly isNamespace: boolean;
}

/** Returns where a key or lock belongs. A policy or a release belongs where its document does. */
export function ownerOf(name: string, namespaces: readonly string[]): Owner {
  const text = textOfName(name);
  const subject = text.slice(recordPrefixes.find((prefix) => text.startsWith(prefix))?.length);
  const namespace = namespaces.find((prefix) => subject.startsWith(prefix));
  return { prefix: namespace ?? documentAt(subject)?.namespace ?? '', isNamespace: namespace !== undefined };
}
