import type { Arguments, Option } from './command.ts';
import { UsageError } from './exit.ts';
import { warnOnce } from './output.ts';

/** The flag of every command that names keys, locks, elections, documents or jobs. */
export const namespaceOption: Readonly<Record<string, Option>> = {
  namespace: {
    type: 'string',
    value: 'PREFIX',
    help: 'prefix for keys and names, like the namespace option of the SDK',
    default: '$CONCLAVE_NAMESPACE',
    variable: 'CONCLAVE_NAMESPACE',
  },
};

/** Returns `''` if there is no namespace. */
export function parseNamespace(parsed: Arguments): string {
  const namespace = parsed.text('namespace') ?? '';
  if (/[\p{L}\p{N}]$/u.test(namespace))
    warnOnce(`namespace ${namespace} has no separator, so the key a is ${namespace}a. Did you mean ${namespace}/?`);
  // Docker's --env-file keeps quotes and trailing spaces, and grants use a wildcard.
  if (/['" *]$/.test(namespace))
    warnOnce(`namespace ${JSON.stringify(namespace)} is taken literally, including its last character`);
  return namespace;
}

/** Returns the variable that keeps a `conclave` command inside COMMAND in the same namespace. */
export function namespaceEnvironment(parsed: Arguments): Readonly<Record<string, string>> {
  const namespace = parsed.text('namespace');
  return namespace === undefined ? {} : { CONCLAVE_NAMESPACE: namespace };
}

export function warnIfNamespaceRepeated(parsed: Arguments, name: string): void {
  const namespace = parsed.text('namespace');
  if (namespace !== undefined && name.startsWith(namespace))
    warnOnce(`${name} already starts with the namespace ${namespace}, which is added again`);
}

/** Checks a prefix in a cluster-wide setting, where neither a namespace nor the syntax of grants applies. */
export function checkFullPrefix(flag: string, prefix: string): void {
  if (prefix.endsWith('*')) throw new UsageError(`${flag} takes no wildcard, got ${JSON.stringify(prefix)}`);
  warnIfOutsideNamespace(`${flag} ${prefix}`, (namespace) => prefix.startsWith(namespace));
}

/** Warns a user who may expect `$CONCLAVE_NAMESPACE` to apply to a cluster-wide setting. */
export function warnIfOutsideNamespace(setting: string, isInside: (namespace: string) => boolean): void {
  const namespace = process.env['CONCLAVE_NAMESPACE'] ?? '';
  if (namespace !== '' && !isInside(namespace))
    warnOnce(`$CONCLAVE_NAMESPACE does not apply to ${setting}: spell out the prefix ${namespace} if you mean it`);
}
