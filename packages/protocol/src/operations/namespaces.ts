// Namespaces: the key prefixes of applications.

import { count } from '../fields.ts';
import { limits } from '../limits.ts';
import { list, nullable, struct, variant } from '../schema/composites.ts';
import { boolean, bytes, choice, integer, string } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';

const prefix = bytes(1, limits.maxNamespaceBytes);
const rolePrefix = string(limits.maxRolePrefixBytes);

/** Creates or deletes a namespace, and with it its roles, which must not be in use. It changes no key. */
export interface NamespaceSet extends Infer<typeof NamespaceSet> {}
export const NamespaceSet = variant('namespaceSet', 23, {
  /** Ends with `/`, and neither contains nor lies within another namespace. */
  prefix,
  /** The start of the names of its roles, or `null` to delete the namespace. */
  rolePrefix: nullable(rolePrefix),
});

export interface NamespaceSetResult extends Infer<typeof NamespaceSetResult> {}
export const NamespaceSetResult = variant('namespaceSet', 23, {
  changed: boolean,
  /** As in `quotaSet`, which continues the count. */
  counting: boolean,
});

/** Lists the namespaces in which the sender may read any key or lock, by prefix. */
export interface NamespaceList extends Infer<typeof NamespaceList> {}
export const NamespaceList = variant('namespaces', 43, {});

/** The size of a namespace, as its quota counts it. */
export interface NamespaceUsage extends Infer<typeof NamespaceUsage> {}
export const NamespaceUsage = struct({
  keys: count,
  bytes: integer(0),
  maxKeys: nullable(integer(0)),
  maxBytes: nullable(integer(0)),
  /** Whether some existing keys have not been counted yet. */
  counting: boolean,
});

export interface NamespaceDescription extends Infer<typeof NamespaceDescription> {}
export const NamespaceDescription = struct({
  prefix,
  rolePrefix,
  /** `null` unless the sender may read all its keys, or has `cluster read` and may read all its locks. */
  usage: nullable(NamespaceUsage),
});

export interface NamespaceListResult extends Infer<typeof NamespaceListResult> {}
export const NamespaceListResult = variant('namespaces', 43, {
  namespaces: list<NamespaceDescription>(NamespaceDescription, limits.maxNamespaces),
});

export type NamespaceContent = 'documents' | 'jobs';

const anyPrefix = bytes(0, limits.maxKeyBytes);

/**
 * Lists the prefixes with documents or jobs that the sender may read, whether or not an admin has created them as
 * namespaces. The root is the empty prefix. Needs protocol version 2.
 */
export interface NamespacesInUse extends Infer<typeof NamespacesInUse> {}
export const NamespacesInUse = variant('namespacesInUse', 45, {
  content: choice<NamespaceContent>({ documents: 0, jobs: 1 }),
  /** The last prefix of the previous page. */
  after: nullable(anyPrefix),
});

export interface NamespacesInUseResult extends Infer<typeof NamespacesInUseResult> {}
export const NamespacesInUseResult = variant('namespacesInUse', 45, {
  prefixes: list(anyPrefix, limits.maxListEntries),
  more: boolean,
});
