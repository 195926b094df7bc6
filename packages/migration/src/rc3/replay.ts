// Clients have seen the results of the entries after the checkpoint, and later entries depend on them: a transaction
// compares a revision, for example. Two commands now have another result, so their old one is restored here.
import { type Entry, EntryKind } from '@conclave/core';
import { decodeEntryPayload, decodeOperation, type NamespaceRecord } from '@conclave/protocol';
import type { StateMachine } from '@conclave/state-machine';
import type { State } from '@conclave/state-machine/records';
import { convertEntry } from './layouts.ts';
import { withListing } from './roles.ts';

/** A state that still keeps its namespaces outside the access rules, and their roles inside. */
export interface Rc3State {
  readonly machine: StateMachine;
  readonly state: State;
  namespaces: readonly NamespaceRecord[];
}

export function replayEntry(old: Rc3State, { data, index, kind, term }: Entry): void {
  const { machine, state } = old;
  if (kind !== EntryKind.Command) return machine.apply(index, term, null);
  const payload = convertEntry(data);
  const { rules } = state;
  const before = rules.current;
  // Administrative commands have an entry to themselves.
  if (decodeOperation(decodeEntryPayload(payload).commands[0]!.operation).type === 'namespaceSet') {
    // It did not depend on the rules, and did not change them.
    rules.current = withListing(before, { namespaces: old.namespaces, roles: [], principals: [], issuers: [] });
    machine.apply(index, term, payload);
    old.namespaces = rules.current.listing.namespaces;
    rules.current = before;
    return;
  }
  machine.apply(index, term, payload, ({ repeated, response }) => {
    if (response?.type !== 'rulesSet' || !response.succeeded || repeated || rules.current !== before) return;
    // A change of rules without an effect still took an index and a revision.
    rules.current = withListing(before, { index });
    state.tracker.markDirty(rules);
    state.counters.revision += 1;
  });
}
