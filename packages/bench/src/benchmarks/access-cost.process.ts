// Measures what access control adds to a put on the main thread, and prints `AccessCost[]` as JSON. It uses a member's
// internals, so it runs from source in a process of its own.

import { AccessControl } from '@conclave/member/src/access/access-control.ts';
import { Caller } from '@conclave/member/src/access/caller.ts';
import type { MemberContext } from '@conclave/member/src/component.ts';
import {
  encodeEntryPayload,
  encodeOperation,
  type Grant,
  type Identity,
  missingForMessage,
  type Put,
  type RuleChange,
} from '@conclave/protocol';
import { StateMachine } from '@conclave/state-machine';
import { median } from '../harness/statistics.ts';
import type { AccessCost } from './security.ts';

const rounds = 400;
const putsPerRound = 200;
const author = 'billing';
const hash = new Uint8Array(32);
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const key = bytes('services/0/instances/12345');
const put: Put = { type: 'put', key, value: new Uint8Array(100), lease: null, returnPrevious: false };
const operation = encodeOperation(put);

function rulesWith(grantCount: number): RuleChange[] {
  const grants = Array.from(
    { length: grantCount },
    (_, i): Grant => ({
      permission: 'keys write',
      range: { key: bytes(`services/${i}/`), end: bytes(`services/${i}0`) },
    }),
  );
  return [
    { type: 'roleSet', role: { name: 'app', grants } },
    { type: 'principalSet', principal: { name: author, roles: ['app'] } },
    { type: 'tokenAdd', id: 't', principal: author, hash, note: '', expiresAtMs: null },
    { type: 'modeSet', mode: 'enforce' },
  ];
}

/** Returns a function that authorizes, encodes and applies one put. With 0 grants, it skips access control. */
function prepare(grantCount: number): () => void {
  const machine = new StateMachine({ values: { read: () => undefined } });
  // An allowed request uses no other part of the context.
  const context = { machine, clock: { nowMs: () => 0, wallMs: () => 0 }, settings: { id: 1 } } as MemberContext;
  const caller = new Caller(new AccessControl(context, { wait: () => {} }), undefined);
  const apply = (encoded: Uint8Array, identity: Identity = { by: 'none' }): void => {
    const { rulesIndex } = caller;
    const commands = [{ identity, author, reason: null, flow: null, rulesIndex, review: null, operation: encoded }];
    const entry = encodeEntryPayload({ version: 1, clusterTimeMs: 0, wallTimeMs: 0, commands });
    machine.apply(machine.applied.index + 1, 1, entry, ({ response }) => {
      if (response?.type === 'error') throw new Error(response.message);
    });
  };
  if (grantCount > 0) {
    apply(encodeOperation({ type: 'rulesSet', changes: rulesWith(grantCount), ifIndex: null }));
    caller.accept({ kind: 'token', hash });
  }
  apply(encodeOperation({ type: 'retentionApply' }));
  apply(encodeOperation({ type: 'sessionOpen', ttlMs: 5_000, secretHash: hash, metadata: {} }));
  let sequence = 0;
  return () => {
    sequence += 1;
    const identity = { by: 'session', session: 1, sequence, acknowledgedBelow: sequence, epoch: 0 } as const;
    if (grantCount > 0) {
      const message = { type: 'mutate', id: 1, identity, reason: null, deadlineMs: null, operation } as const;
      const missing = caller.check(missingForMessage, message, 'mutate') ?? caller.checkOperation(put, identity);
      if (missing !== null) throw caller.deny(missing, 'put');
    }
    apply(operation, identity);
  };
}

// The variants take turns in short rounds, so that other load affects their medians alike.
const variants = [0, 2, 256].map((grants) => ({ grants, run: prepare(grants), micros: [] as number[] }));
for (let round = 0; round < rounds; round++) {
  for (const { micros, run } of variants) {
    const startedMs = performance.now();
    for (let i = 0; i < putsPerRound; i++) run();
    micros.push(((performance.now() - startedMs) * 1_000) / putsPerRound);
  }
}
const baseline = median(variants[0]?.micros ?? []);
const costs = variants
  .slice(1)
  .map(({ grants, micros }): AccessCost => ({ grants, addedMicros: median(micros) - baseline }));
console.log(JSON.stringify(costs));
