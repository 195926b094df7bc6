// A namespace goes in front of the whole key. The document `payments/flags` is the key `config/payments/flags`, but the
// document `flags` in the namespace `payments/` is `payments/config/flags`. Jobs are alike. Keys, locks and elections
// have no such fixed prefix, so both spellings name the same one.
import { whoami } from '@conclave/client/admin';
import type { Connection } from './client.ts';
import { type NamespaceFlags, warnIfNamespaceRepeated } from './namespace.ts';
import { warnOnce } from './output.ts';

/** How many slashes of a name are tried as the end of a namespace. */
const maxNamespaceDepth = 4;

/**
 * Warns if the name of a document or job seems to include a namespace. A slash is legal in a name, so one that is
 * already stored passes, unless it also exists in the namespace.
 *
 * @param isStderrData A script reads stderr, where a mere guess would get in its way.
 */
export async function checkStoredName(
  flags: NamespaceFlags,
  { call, client }: Connection,
  name: string,
  keyOf: (name: string) => string,
  isStderrData = false,
): Promise<void> {
  if (flags.namespace !== undefined) return warnIfNamespaceRepeated(flags, name);
  if (name.startsWith(keyOf(''))) return warnOnce(`${name} already starts with ${keyOf('')}, which is added again`);
  const readings = [...name.matchAll(/\/(?=.)/gs)].slice(0, maxNamespaceDepth).map(({ index }) => {
    return { namespace: name.slice(0, index + 1), rest: name.slice(index + 1) };
  });
  const [first] = readings;
  if (first === undefined) return;
  // A refused read would appear in the audit log.
  const { allows } = await whoami(client, call);
  const exists = async (key: string): Promise<boolean> =>
    allows('keys read', key) && (await client.get(key, call)) !== null;
  const keys = [keyOf(name), ...readings.map(({ namespace, rest }) => namespace + keyOf(rest))];
  const [isStored, ...isInNamespace] = await Promise.all(keys.map(exists));
  const found = readings[isInNamespace.indexOf(true)];
  if (found === undefined && (isStored === true || isStderrData)) return;
  const { namespace, rest } = found ?? first;
  warnOnce(
    `${name} is the key ${keyOf(name)}, which an application with the namespace ${namespace} does not see. ` +
      `To reach that application, pass --namespace ${namespace} and the name ${rest}`,
  );
}
