import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deriveRoles, type Role } from '@conclave/protocol';
import { createRules, type State } from '@conclave/state-machine/records';
import { deriveNamespaceRoles } from './roles.ts';

test("a role with the name of a namespace's reader is neither renamed nor deleted, because level 1 has no reader", () => {
  const namespace = { prefix: 'shop/', rolePrefix: 'shop' };
  const derived = deriveRoles(namespace, 2).filter(({ name }) => name === 'shop-reader');
  const custom: Role[] = [{ name: 'shop-reader', grants: [{ permission: 'cluster read', range: null }] }];
  for (const roles of [derived, custom]) {
    const empty = { namespaces: [], principals: [], blocked: [], tokens: [], issuers: [] };
    const listing = { type: 'rules', index: 1, mode: 'enforce', roles, ...empty } as const;
    const state = { rules: { current: createRules(listing, [], 0) }, tracker: { markDirty: () => {} } };
    assert.equal(deriveNamespaceRoles(state as unknown as State, [namespace]).size, 0);
    assert.deepEqual(state.rules.current.listing.roles, roles);
  }
});
