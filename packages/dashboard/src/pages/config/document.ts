import { configKeys } from '@conclave/formats';
import { formatKey, nameOfText, parseKey, textOfName } from '../keys/key-name.ts';

/** A configuration document, whether it exists or not. Its keys are in the form that `formatKey` returns. */
export interface Document {
  readonly key: string;
  readonly namespace: string;
  /** The name that `client.config` takes in the namespace. */
  readonly name: string;
  readonly policy: string;
  readonly release: string;
  /** The prefix of its instances' keys. */
  readonly instances: string;
}

/** Returns the document that is stored at `key`, or `null` if that cannot be the key of a document. */
export function documentAt(key: string): Document | null {
  const text = textOfName(key);
  const [, namespace, name] = /^(?!conclave\/)(.*?)config\/(.+)$/s.exec(text) ?? [];
  if (namespace === undefined || name === undefined || nameOfText(text) !== formatKey(parseKey(key))) return null;
  return {
    key,
    namespace,
    name,
    policy: nameOfText(configKeys.policy + text),
    release: nameOfText(configKeys.release + text),
    instances: nameOfText(`${configKeys.instances}${text}@`),
  };
}
