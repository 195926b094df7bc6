import {
  type AccessMode,
  builtInRoles,
  compareBytes,
  decodeResult,
  encodeResult,
  findNamespaceRole,
  foldSubject,
  type Issuer,
  type NamespaceRecord,
  type Principal,
  type Role,
  type RulesResult,
  type TokenDescription,
} from '@conclave/protocol';
import { defineTable, type StoredRecord, type Table } from '../checkpoint/table.ts';
import { bytes, converted, latin1, list, struct, uint } from '../encoding/fields.ts';
import type { Hash64 } from '../encoding/hash.ts';
import { toLatin1 } from '../encoding/key-bytes.ts';
import { invariant } from '../errors.ts';
import { itemBytes } from '../item-bytes.ts';

/** One version of the access rules. A change creates a new object, so comparing references detects it. */
export class AccessRules {
  /** The rules as clients see them. Token hashes are stored separately, so that no query can return them. */
  readonly listing: RulesResult;
  readonly encodedListing: Uint8Array;
  /** The rules index: the log index of the latest change. */
  readonly index: number;
  /** Log index of the latest change that took away a permission or a credential. */
  readonly revokedAt: number;
  readonly mode: AccessMode;
  /** The built-in roles and those that admins have defined. */
  readonly #roles: ReadonlyMap<string, Role>;
  /** Keyed by role prefix. */
  readonly namespaces: ReadonlyMap<string, NamespaceRecord>;
  readonly principals: ReadonlyMap<string, Principal>;
  readonly issuers: ReadonlyMap<string, Issuer>;
  readonly blocked: ReadonlySet<string>;
  readonly #foldedBlocked: ReadonlySet<string>;
  /** Keyed by hash, as a Latin-1 string. */
  readonly tokens: ReadonlyMap<string, TokenDescription>;
  /** Estimated memory. Rules made of short grants take up to thirty times their encoded length. */
  readonly memoryBytes: number;

  /** `hashes` has one element for each token in the listing. */
  constructor(encodedListing: Uint8Array, hashes: readonly string[], revokedAt: number) {
    // Decode a copy, because the decoded key ranges point into the input buffer.
    this.encodedListing = new Uint8Array(encodedListing);
    const listing = decodeResult(this.encodedListing);
    invariant(listing.type === 'rules' && listing.tokens.length === hashes.length, 'the access rules are malformed');
    this.listing = listing;
    this.index = listing.index;
    this.revokedAt = revokedAt;
    this.mode = listing.mode;
    this.#roles = byName([...builtInRoles, ...listing.roles]);
    this.namespaces = new Map(listing.namespaces.map((namespace) => [namespace.rolePrefix, namespace]));
    this.principals = byName(listing.principals);
    this.issuers = byName(listing.issuers);
    this.blocked = new Set(listing.blocked);
    this.#foldedBlocked = new Set(listing.blocked.map(foldSubject));
    this.tokens = new Map(listing.tokens.map((token, i) => [hashes[i]!, token]));
    // Each text exists encoded and as a string, which can have two bytes per character.
    this.memoryBytes = 3 * encodedListing.length + itemBytes.ruleValue * countValues(listing);
  }

  /** Returns a role of any kind: built in, defined by an admin, or derived from a namespace. */
  findRole(name: string): Role | undefined {
    return this.#roles.get(name) ?? findNamespaceRole(this.namespaces, name);
  }

  /** Compares everything but the two log indexes. */
  equals(other: AccessRules): boolean {
    const listing = encodeResult({ ...this.listing, index: other.index });
    const hasSameHashes = [...this.tokens].every(([hash, { id }]) => other.tokens.get(hash)?.id === id);
    return hasSameHashes && compareBytes(listing, other.encodedListing) === 0;
  }

  isBlocked(principal: string): boolean {
    return this.#foldedBlocked.has(foldSubject(principal));
  }

  /** The lookup is by hash, so its timing reveals nothing about a token. */
  findToken(hash: Uint8Array): TokenDescription | undefined {
    return this.tokens.get(toLatin1(hash));
  }
}

function countValues(value: unknown): number {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return 1;
  return Object.values(value).reduce((sum: number, child) => sum + countValues(child), 1);
}

export function byName<T extends { readonly name: string }>(items: readonly T[]): Map<string, T> {
  return new Map(items.map((item) => [item.name, item]));
}

const noRules = new AccessRules(
  encodeResult({
    type: 'rules',
    index: 0,
    mode: 'off',
    roles: [],
    namespaces: [],
    principals: [],
    blocked: [],
    tokens: [],
    issuers: [],
  }),
  [],
  0,
);

/** Holds the current access rules. They rarely change, so they are one record, stored on first use. */
export class RulesRecord implements StoredRecord {
  readonly table = 'rules';
  checksum: Hash64 | null = null;
  current: AccessRules = noRules;
}

export const rulesTable: Table<{ readonly rules: RulesRecord }> = defineTable({
  name: 'rules',
  prefix: 0x0b,
  fields: struct({
    current: converted(
      struct({ encodedListing: bytes, hashes: list(latin1), revokedAt: uint }),
      ({ encodedListing, revokedAt, tokens }: AccessRules) => ({
        encodedListing,
        hashes: [...tokens.keys()],
        revokedAt,
      }),
      ({ encodedListing, hashes, revokedAt }) => new AccessRules(encodedListing, hashes, revokedAt),
    ),
  }),
  load: ({ rules }, row) => Object.assign(rules, row),
});

/** Returns the rules for a restored cluster. It has a new log, so both indexes start at 0. */
export function restoredRules(rules: AccessRules, revokeTokens: boolean): AccessRules {
  if (rules === noRules) return rules;
  const tokens = new Map(revokeTokens ? [] : rules.tokens);
  const listing = encodeResult({ ...rules.listing, index: 0, tokens: [...tokens.values()] });
  return new AccessRules(listing, [...tokens.keys()], 0);
}
