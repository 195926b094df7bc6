// Changes to the access rules.

import { principal, wallTimeMs } from '../fields.ts';
import { limits } from '../limits.ts';
import { list, nullable, union, variant } from '../schema/composites.ts';
import { boolean, bytes, integer, string } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';
import { AccessMode, Issuer, Principal, Role } from './rules.ts';

const name = string(limits.maxAuthorBytes);

/** One change to the access rules. Names and token IDs consist of ASCII letters, digits and `_.@:+-`. */
export type RuleChange = Infer<typeof RuleChange>;
export const RuleChange = union('rule change', [
  variant('modeSet', 1, { mode: AccessMode }),
  /** Creates or replaces a role. Built-in roles cannot be changed. */
  variant('roleSet', 2, { role: Role }),
  /** Fails while a principal or issuer uses the role. */
  variant('roleDelete', 3, { name }),
  /** Creates a principal or replaces its roles. */
  variant('principalSet', 4, { principal: Principal }),
  /** Also revokes the principal's tokens. */
  variant('principalDelete', 5, { name }),
  /** Refuses all credentials of a principal, which may be `ISSUER/SUBJECT`, or accepts them again. */
  variant('blockSet', 6, { principal, blocked: boolean }),
  /** Registers a token that the client generated for an existing principal. A token contains no dot. */
  variant('tokenAdd', 7, {
    /** A unique public name for the token. */
    id: name,
    principal: name,
    /** SHA-256 of the token's text. */
    hash: bytes(limits.tokenHashBytes, limits.tokenHashBytes),
    note: string(limits.maxRuleTextBytes),
    expiresAtMs: nullable(wallTimeMs),
  }),
  variant('tokenRevoke', 8, { id: name }),
  /** Creates or replaces an issuer. */
  variant('issuerSet', 9, { issuer: Issuer }),
  variant('issuerDelete', 10, { name }),
]);

/** Applies changes in order and atomically. Fails with `NOT_FOUND` if one refers to something that does not exist. */
export interface RulesSet extends Infer<typeof RulesSet> {}
export const RulesSet = variant('rulesSet', 21, {
  changes: list(RuleChange, limits.maxRuleChanges),
  /** If set, nothing changes unless this is still the rules index. */
  ifIndex: nullable(integer(0)),
});
