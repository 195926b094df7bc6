// A reader that does not decrypt must never take ciphertext for a value. It can still use a document's other fields.
import { isEncrypted } from '@conclave/protocol';
import { freezeValue } from './freeze.ts';
import type { SchemaIssue } from './standard-schema.ts';

const message = 'is an encrypted secret: read it with secretConfig() from @conclave/config/secrets';

/**
 * Replaces each ciphertext in `document.value` with a getter, because a schema can transform a field in any way.
 * The returned function takes the schema's output. It returns an issue if the schema has read or kept such a field.
 */
export function hideCiphertext(document: { text: string; value: unknown }): (output: unknown) => SchemaIssue | null {
  // A ciphertext contains this prefix, unless a Unicode escape hides it.
  if (!document.text.includes('age:v1:') && !document.text.includes('\\u')) return () => null;
  let issue: SchemaIssue | null = null;
  let isValidated = false;
  const visit = (parent: object, name: string, path: readonly string[]): void => {
    const value: unknown = Reflect.get(parent, name);
    const get = (): string => {
      // Only an instance of a class can have kept the field unnoticed.
      if (isValidated) throw new Error(`${path.join('.')} ${message}`);
      issue ??= { path, message };
      return '';
    };
    if (isEncrypted(value)) Object.defineProperty(parent, name, { get });
    else if (typeof value === 'object' && value !== null)
      for (const child of Object.keys(value)) visit(value, child, [...path, child]);
  };
  visit(document, 'value', []);
  return (output) => {
    // This reads every field of the output.
    freezeValue(output);
    isValidated = true;
    return issue;
  };
}
