import { findNamespaceMistake } from '@conclave/formats';
import { type Flag, parsed } from './command-line/flag.ts';
import { UsageError } from './exit.ts';
import { warnOnce } from './output.ts';

/** The flag of every command that names keys, locks, elections, documents or jobs. */
export const namespace: Flag<string | undefined> = {
  ...parsed('PREFIX', 'prefix for keys and names, like the namespace option of the SDK', parseNamespace),
  defaultHelp: '$CONCLAVE_NAMESPACE',
  variable: 'CONCLAVE_NAMESPACE',
};

export interface NamespaceFlags {
  readonly namespace?: string | undefined;
}

export function parseNamespace(_label: string, prefix: string): string {
  const mistake = findNamespaceMistake(prefix);
  if (mistake !== null) warnOnce(mistake);
  return prefix;
}

/** Returns the variable that keeps a `conclave` command inside COMMAND in the same namespace. */
export function namespaceEnvironment(flags: NamespaceFlags): Readonly<Record<string, string>> {
  return flags.namespace === undefined ? {} : { CONCLAVE_NAMESPACE: flags.namespace };
}

export function warnIfNamespaceRepeated(flags: NamespaceFlags, name: string): void {
  if (flags.namespace !== undefined && name.startsWith(flags.namespace))
    warnOnce(`${name} already starts with the namespace ${flags.namespace}, which is added again`);
}

/** Checks a prefix in a cluster-wide setting, where neither a namespace nor the syntax of grants applies. */
export function checkFullPrefix(flag: string, prefix: string): void {
  if (prefix.endsWith('*')) throw new UsageError(`${flag} takes no wildcard, got ${JSON.stringify(prefix)}`);
  warnIfOutsideNamespace(`${flag} ${prefix}`, (inherited) => prefix.startsWith(inherited));
}

/** Warns a user who may expect `$CONCLAVE_NAMESPACE` to apply to a cluster-wide setting. */
export function warnIfOutsideNamespace(setting: string, isInside: (prefix: string) => boolean): void {
  const prefix = process.env['CONCLAVE_NAMESPACE'] ?? '';
  if (prefix !== '' && !isInside(prefix))
    warnOnce(`$CONCLAVE_NAMESPACE does not apply to ${setting}: spell out the prefix ${prefix} if you mean it`);
}
