import { toLatin1 } from '@conclave/formats';
import { bytes, converted, latin1, list, struct, uint } from '@conclave/formats/fields';
import {
  type AccessMode,
  builtInRoles,
  decodeResult,
  encodeResult,
  findNamespaceRole,
  foldSubject,
  type Issuer,
  type Principal,
  type Role,
  type RulesResult,
  type TokenDescription,
} from '@conclave/protocol';
import { defineTable, type StoredRecord, type Table } from '../checkpoint/table.ts';
import type { Hash64 } from '../encoding/hash.ts';
import { invariant } from '../errors.ts';
import { itemBytes } from '../item-bytes.ts';
import { emptyListing, type ListName, RuleList } from './rule-list.ts';

export type RuleLists = { readonly [Name in ListName]: RuleList<Name> };

interface RulesParts extends Pick<AccessRules, 'index' | 'lists' | 'mode' | 'revokedAt' | 'tokens'> {}

/** More than the encoded listing takes besides its items. */
const listingOverheadBytes = 64;

/** One version of the access rules. A change creates a new object, so comparing references detects it. */
export class AccessRules {
  /** The rules index: the log index of the latest change. */
  readonly index: number;
  /** Log index of the latest change that took away a permission or a credential. */
  readonly revokedAt: number;
  readonly mode: AccessMode;
  readonly lists: RuleLists;
  readonly principals: ReadonlyMap<string, Principal>;
  readonly issuers: ReadonlyMap<string, Issuer>;
  readonly #foldedBlocked: ReadonlySet<string>;
  /** Keyed by hash, as a Latin-1 string, in the order of their list. */
  readonly tokens: ReadonlyMap<string, TokenDescription>;
  /** An upper bound for the length of the encoded listing. */
  readonly maxEncodedBytes: number;
  /** Estimated memory. Rules made of short grants take up to thirty times their encoded length. */
  readonly memoryBytes: number;
  #listing: RulesResult | null = null;

  constructor({ index, lists, mode, revokedAt, tokens }: RulesParts, previous?: AccessRules) {
    this.index = index;
    this.revokedAt = revokedAt;
    this.mode = mode;
    this.lists = lists;
    this.principals = lists.principals.items;
    this.issuers = lists.issuers.items;
    this.tokens = tokens;
    const blocked = lists.blocked.items;
    this.#foldedBlocked =
      previous?.lists.blocked.items === blocked
        ? previous.#foldedBlocked
        : new Set([...blocked.keys()].map(foldSubject));
    const sum = (field: 'bytes' | 'values'): number => Object.values(lists).reduce((n, each) => n + each[field], 0);
    this.maxEncodedBytes = listingOverheadBytes + sum('bytes');
    // Each text exists encoded and as a string, which can have two bytes per character.
    this.memoryBytes = 3 * this.maxEncodedBytes + itemBytes.ruleValue * sum('values');
  }

  /** The rules as clients see them. Token hashes are stored separately, so that no query can return them. */
  get listing(): RulesResult {
    const { index, lists, mode } = this;
    this.#listing ??= {
      ...emptyListing,
      index,
      mode,
      ...Object.fromEntries(Object.entries(lists).map(([name, { items }]) => [name, [...items.values()]])),
    };
    return this.#listing;
  }

  /** Returns a role of any kind: built in, defined by an admin, or derived from a namespace. */
  findRole(name: string): Role | undefined {
    const { namespaces, roles } = this.lists;
    return (
      roles.items.get(name) ??
      builtInRoles.find((role) => role.name === name) ??
      findNamespaceRole(namespaces.items, name)
    );
  }

  /** Compares everything but the two log indexes. */
  equals({ lists, mode, tokens }: AccessRules): boolean {
    const isSame = (name: ListName): boolean => this.lists[name].equals(lists[name] as never);
    if (mode !== this.mode || !(Object.keys(lists) as ListName[]).every(isSame)) return false;
    return tokens === this.tokens || [...this.tokens].every(([hash, { id }]) => tokens.get(hash)?.id === id);
  }

  isBlocked(principal: string): boolean {
    return this.#foldedBlocked.has(foldSubject(principal));
  }

  /** The lookup is by hash, so its timing reveals nothing about a token. */
  findToken(hash: Uint8Array): TokenDescription | undefined {
    return this.tokens.get(toLatin1(hash));
  }
}

/** `hashes` has one element for each token in the listing. */
export function createRules(listing: RulesResult, hashes: readonly string[], revokedAt: number): AccessRules {
  invariant(listing.tokens.length === hashes.length, 'the access rules are malformed');
  const byName = ({ name }: { readonly name: string }): string => name;
  const lists = {
    roles: new RuleList('roles', byName, listing.roles),
    namespaces: new RuleList('namespaces', ({ rolePrefix }) => rolePrefix, listing.namespaces),
    principals: new RuleList('principals', byName, listing.principals),
    blocked: new RuleList('blocked', (principal) => principal, listing.blocked),
    tokens: new RuleList('tokens', ({ id }) => id, listing.tokens),
    issuers: new RuleList('issuers', byName, listing.issuers),
  };
  const tokens = new Map(listing.tokens.map((token, i) => [hashes[i]!, token]));
  return new AccessRules({ index: listing.index, mode: listing.mode, lists, tokens, revokedAt });
}

function decodeListing(encoded: Uint8Array): RulesResult {
  // Decode a copy, because the decoded key ranges point into the input buffer.
  const listing = decodeResult(new Uint8Array(encoded));
  invariant(listing.type === 'rules', 'the access rules are malformed');
  return listing;
}

const noRules = createRules(emptyListing, [], 0);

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
      ({ listing, revokedAt, tokens }: AccessRules) => ({
        encodedListing: encodeResult(listing),
        hashes: [...tokens.keys()],
        revokedAt,
      }),
      ({ encodedListing, hashes, revokedAt }) => createRules(decodeListing(encodedListing), hashes, revokedAt),
    ),
  }),
  load: ({ rules }, row) => Object.assign(rules, row),
});

/** Returns the rules for a restored cluster. It has a new log, so both indexes start at 0. */
export function restoredRules(rules: AccessRules, revokeTokens: boolean): AccessRules {
  if (rules === noRules) return rules;
  const tokens = new Map(revokeTokens ? [] : rules.tokens);
  return createRules({ ...rules.listing, index: 0, tokens: [...tokens.values()] }, [...tokens.keys()], 0);
}
