// Measures what access control adds to a put on the main thread. Run it from the repository root:
//   node --import tsx --conditions=conclave-source packages/member/testing/measure-access.ts
import { encodeOperation, missingForMessage, type Put, type RuleChange } from '@conclave/protocol';
import { StateMachine } from '@conclave/state-machine';
import { command } from '../../state-machine/testing/member.ts';
import { AccessControl } from '../src/access/access-control.ts';
import { Caller } from '../src/access/caller.ts';
import { bytes } from './raw-client.ts';
import { grant } from './secure-cluster.ts';
import { stubContext } from './stubs.ts';

const rounds = 400;
const putsPerRound = 200;
const hash = new Uint8Array(32);
const key = bytes('services/0/instances/12345');
const put: Put = { type: 'put', key, value: new Uint8Array(100), lease: null, returnPrevious: false };
const operation = encodeOperation(put);

/** Returns a function that authorizes, encodes and applies one put. With 0 grants, it skips access control. */
function prepare(grantCount: number): () => void {
  const machine = new StateMachine({ values: { read: () => undefined } });
  const caller = new Caller(new AccessControl(stubContext({ machine }), { wait: () => {} }), undefined);
  const apply = (data: Uint8Array): void => {
    const { response } = machine.apply(machine.applied.index + 1, 1, data);
    if (response?.type === 'error') throw new Error(response.message);
  };
  if (grantCount > 0) {
    const grants = Array.from({ length: grantCount }, (_, i) => grant('keys write', `services/${i}/`));
    const changes: RuleChange[] = [
      { type: 'roleSet', role: { name: 'app', grants } },
      { type: 'principalSet', principal: { name: 'billing', roles: ['app'] } },
      { type: 'tokenAdd', id: 't', principal: 'billing', hash, note: '', expiresAtMs: null },
      { type: 'modeSet', mode: 'enforce' },
    ];
    apply(command({ type: 'rulesSet', changes, ifIndex: null }));
    caller.accept({ kind: 'token', hash });
  }
  const [author, { rulesIndex }] = ['billing', caller];
  apply(command({ type: 'retentionApply' }));
  apply(command({ type: 'sessionOpen', ttlMs: 5_000, secretHash: hash, metadata: {} }, { author, rulesIndex }));
  let sequence = 0;
  return () => {
    const identity = {
      by: 'session',
      session: 1,
      sequence: ++sequence,
      acknowledgedBelow: sequence,
      epoch: 0,
    } as const;
    if (grantCount > 0) {
      const message = { type: 'mutate', id: 1, identity, reason: null, deadlineMs: null, operation } as const;
      const missing = caller.check(missingForMessage, message, 'mutate') ?? caller.checkOperation(put, identity);
      if (missing !== null) throw caller.deny(missing, 'put');
    }
    apply(command(operation, { author, rulesIndex, identity }));
  };
}

// The variants take turns in short rounds, so that other load affects their medians alike.
const variants = [0, 2, 256].map((grants) => ({ grants, run: prepare(grants), timesUs: [] as number[] }));
for (let round = 0; round < rounds; round++) {
  for (const { run, timesUs } of variants) {
    const startedMs = performance.now();
    for (let i = 0; i < putsPerRound; i++) run();
    timesUs.push(((performance.now() - startedMs) * 1_000) / putsPerRound);
  }
}
for (const { grants, timesUs } of variants) {
  const medianUs = timesUs.toSorted((a, b) => a - b)[rounds / 2] ?? 0;
  console.log(`${grants === 0 ? 'without access control' : `${grants} grants`}: ${medianUs.toFixed(2)} us per put`);
}
