import { configKeys } from '@conclave/config/internal';
import { formatKey, parseKey } from '../keys/key-name.ts';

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

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** Returns the document that is stored at `key`, or `null` if that cannot be the key of a document. */
export function documentAt(key: string): Document | null {
  const text = decoder.decode(parseKey(key));
  const [, namespace, name] = /^(?!conclave\/)(.*?)config\/(.+)$/s.exec(text) ?? [];
  const format = (whole: string): string => formatKey(encoder.encode(whole));
  if (namespace === undefined || name === undefined || format(text) !== formatKey(parseKey(key))) return null;
  return {
    key,
    namespace,
    name,
    policy: format(configKeys.policy + text),
    release: format(configKeys.release + text),
    instances: format(`${configKeys.instances}${text}@`),
  };
}
