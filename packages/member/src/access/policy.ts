import { type AccessMode, nonAdminGrants, Permissions, ProtocolError, type RulesSet } from '@conclave/protocol';
import type { AccessRules } from '@conclave/state-machine';
import type { MemberContext } from '../component.ts';
import { bounds } from '../settings.ts';

const everything = new Permissions([{ permission: 'admin', range: null }]);
const everythingButAdmin = new Permissions(nonAdminGrants);

/** Combines the replicated access rules with this member's settings. */
export class Policy {
  readonly #context: MemberContext;
  /** Compiled permissions by set of roles, valid for `#compiledRules`. */
  readonly #compiled = new Map<string, Permissions>();
  #compiledRules: AccessRules | null = null;

  constructor(context: MemberContext) {
    this.#context = context;
  }

  /** The effective mode. A member that is set to enforce ignores the replicated mode, which may be out of date. */
  get mode(): AccessMode {
    const { machine, settings } = this.#context;
    return settings.access === 'enforced' ? 'enforce' : machine.rules.mode;
  }

  /** Throws INVALID_ARGUMENT for a change of mode that this member would ignore. */
  assertModeAllowed({ changes }: RulesSet): void {
    const { access, id } = this.#context.settings;
    if (access !== 'enforced' || changes.every((change) => change.type !== 'modeSet' || change.mode === 'enforce'))
      return;
    const message = `member ${id} always enforces the access rules; restart the members with --insecure first`;
    throw new ProtocolError('INVALID_ARGUMENT', message);
  }

  /** Returns what the roles grant. */
  granted(roles: readonly string[]): Permissions {
    const { rules } = this.#context.machine;
    if (rules !== this.#compiledRules || this.#compiled.size >= bounds.maxCompiledRoleSets) this.#compiled.clear();
    this.#compiledRules = rules;
    const names = [...new Set(roles)].toSorted();
    const key = names.join(' ');
    return this.#compiled.getOrInsertComputed(
      key,
      () => new Permissions(names.flatMap((name) => rules.findRole(name)?.grants ?? [])),
    );
  }

  /** Returns what a client with the `granted` permissions may do in the current mode. */
  allowed(granted: Permissions): Permissions {
    if (this.mode === 'enforce' || granted.isAdmin) return granted;
    // Withhold `admin`, or an attacker could add a credential or a member that still works under enforcement.
    return this.#context.settings.access === 'insecure' ? everythingButAdmin : everything;
  }
}
