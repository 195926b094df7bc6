// Checks mirrors and documents against a model of the history, under disconnects, compactions and restores.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { limitsSchema, slowLimitsSchema } from '../../testing/documents.ts';
import { Harness, until } from '../../testing/harness.ts';
import type { TestNetwork } from '../../testing/network.ts';
import type { Client } from '../client.ts';
import { perform } from '../internal.ts';
import type { MirrorChange } from './change.ts';

type Fault = 'cut' | 'partition' | 'heal' | 'compact' | 'restore';

const fault: fc.Arbitrary<Fault> = fc.constantFrom('cut', 'partition', 'heal', 'heal', 'compact', 'restore');

/** Injects connection faults, compactions and restores. */
class FaultInjector {
  readonly #harness: Harness;
  readonly #writer: Client;
  readonly #network: TestNetwork;
  /** Whether the reader may have missed revisions. */
  mayHaveGaps = false;

  constructor(harness: Harness, writer: Client, network: TestNetwork) {
    this.#harness = harness;
    this.#writer = writer;
    this.#network = network;
  }

  async inject(kind: Fault, revision: number): Promise<void> {
    if (kind === 'cut') this.#network.current?.cut();
    else if (kind === 'partition') this.#network.cutOff();
    else if (kind === 'heal') this.heal();
    else if (kind === 'compact') {
      if (revision === 0) return;
      this.mayHaveGaps = true;
      await perform(this.#writer, { type: 'compact', revision, keepExtended: false });
    } else {
      this.mayHaveGaps = true;
      // Restored members all start from one state. A client forgets its revision, and would accept a lagging member.
      await this.#harness.settled();
      const [present = 1] = this.#network.incarnations.values();
      for (const id of this.#harness.cluster.ids) this.#network.incarnations.set(id, present + 1);
      this.#network.current?.cut();
    }
  }

  heal(): void {
    this.#network.current?.cut();
    this.#network.down.clear();
  }
}

async function start(
  context: TestContext,
): Promise<{ writer: Client; reader: Client; network: TestNetwork; harness: Harness }> {
  const harness = await Harness.start(context);
  const { client: writer } = await harness.client({ author: 'ann' });
  const { client: reader, network } = await harness.client();
  return { writer, reader, network, harness };
}

/** Includes keys outside the mirror and keys that match two selectors. */
const names = ['a', 'a1', 'a2', 'b', 'b\u{FFFD}', 'b\u{1F600}', 'c', 'd', 'z'];
const keyAction = fc.oneof(
  fc.record({ put: fc.uniqueArray(fc.constantFrom(...names), { minLength: 1, maxLength: 4 }) }),
  fc.record({ delete: fc.constantFrom(...names) }),
  fc.record({ clear: fc.constantFrom('a', 'b') }),
  fc.record({ disturb: fault }),
);

test('a mirror always matches the history at its revision, and its events reproduce its state', async (context) => {
  const { harness, network, reader, writer } = await start(context);
  let run = 0;
  const property = fc.property(fc.array(keyAction, { minLength: 1, maxLength: 60 }), async (actions) => {
    const base = `${run++}/`;
    const isMirrored = (key: string): boolean => /^\d+\/([ab]|d$)/.test(key);
    const model = new Map<string, string>();
    /** The expected contents from each revision on. */
    const states: { readonly revision: number; readonly contents: string }[] = [{ revision: 0, contents: '' }];
    const contents = (): string =>
      [...model]
        .filter(([key]) => isMirrored(key))
        .map(([key, value]) => `${key}=${value}`)
        .toSorted()
        .join();
    const at = (revision: number): number => states.findLastIndex((state) => state.revision <= revision);

    const mirror = await reader.mirror([{ prefix: `${base}a` }, { from: `${base}a1`, to: `${base}c` }, `${base}d`]);
    const dump = (): string =>
      Array.from(mirror, (entry) => `${entry.key}=${entry.text()}`)
        .toSorted()
        .join();
    const emitted: { readonly change: MirrorChange; readonly contents: string }[] = [];
    const replayed = new Map<string, string>();
    mirror.on('change', (change) => {
      assert.ok(change.synthetic !== null || change.revision === mirror.revision);
      emitted.push({ change, contents: dump() });
      for (const event of change.events) {
        assert.equal(event.previous?.text(), replayed.get(event.key));
        if (event.type === 'put') replayed.set(event.key, event.entry.text());
        else replayed.delete(event.key);
      }
      assert.equal(
        [...replayed]
          .map(([key, value]) => `${key}=${value}`)
          .toSorted()
          .join(),
        dump(),
      );
    });
    const faults = new FaultInjector(harness, writer, network);
    let revision = mirror.revision;
    for (const [nth, action] of actions.entries()) {
      if ('disturb' in action) await faults.inject(action.disturb, revision);
      else if ('put' in action) {
        const then = action.put.map((name) => ({ put: `${base}${name}`, value: `${nth}` }));
        ({ revision } = await writer.txn({ then: [then[0]!, ...then.slice(1)] }));
        for (const { put } of then) model.set(put, `${nth}`);
      } else {
        const selector = 'clear' in action ? { prefix: `${base}${action.clear}` } : `${base}${action.delete}`;
        ({ revision } = await writer.delete(selector));
        const hit = (key: string): boolean =>
          typeof selector === 'string' ? key === selector : key.startsWith(selector.prefix);
        for (const key of [...model.keys()].filter(hit)) model.delete(key);
      }
      if (states.at(-1)?.contents !== contents() || 'put' in action) states.push({ revision, contents: contents() });
    }
    faults.heal();
    // A restore rejects pending waits, so retry.
    while (mirror.revision < revision)
      await mirror.waitFor(revision).catch((error: unknown) => assert.match(String(error), /restored/));
    assert.equal(dump(), contents());
    let before = 0;
    for (const { change, contents: seen } of emitted) {
      const now = at(change.revision);
      assert.equal(seen, states[now]?.contents);
      if (change.synthetic === null) {
        const skipped = states
          .slice(before + 1, now)
          .filter((state, step, all) => state.contents !== (all[step - 1] ?? states[before])?.contents);
        // A resync emits nothing if the changes in the gap cancel out.
        const isSame = faults.mayHaveGaps && skipped.at(-1)?.contents === states[before]?.contents;
        if (!isSame) assert.deepEqual(skipped, []);
      } else assert.ok(faults.mayHaveGaps);
      before = now;
    }
    await mirror.close();
  });
  await fc.assert(property, { numRuns: 30, endOnFailure: true });
});

const fields = ['one', 'two'] as const;
const text = fc.oneof(
  { arbitrary: fc.nat(9).map((perSecond) => JSON.stringify({ perSecond })), weight: 5 },
  { arbitrary: fc.constantFrom('{}', '"many"', 'not JSON', ''), weight: 1 },
  { arbitrary: fc.constant(null), weight: 1 },
);
const documentAction = fc.oneof(
  { arbitrary: fc.record({ write: fc.record({ one: text, two: text }, { requiredKeys: [] }) }), weight: 8 },
  { arbitrary: fc.record({ disturb: fault }), weight: 3 },
);

test('a config always has the last jointly valid documents, in order, despite slow validation and disconnects', async (context) => {
  const { harness, network, reader, writer } = await start(context);
  let run = 0;
  const actionList = fc.array(documentAction, { minLength: 1, maxLength: 40 });
  const property = fc.property(actionList, fc.boolean(), async (actions, hasDefault) => {
    const [one, two] = [`${run}/one`, `${run++}/two`];
    const fallback = { perSecond: -1 };
    if (!hasDefault) {
      const value = JSON.stringify(fallback);
      await writer.txn({
        then: [
          { put: `config/${one}`, value },
          { put: `config/${two}`, value },
        ],
      });
      // The reader has not seen this write, so its member could otherwise serve an older state.
      await harness.settled();
    }
    const otherwise = hasDefault ? { default: fallback } : {};
    const config = await reader.config({
      one: { name: one, schema: slowLimitsSchema, ...otherwise },
      two: { name: two, schema: limitsSchema, ...otherwise },
    });
    const emitted: string[] = [];
    config.on('change', ({ value }) => emitted.push(JSON.stringify(value)));
    let invalid = 0;
    config.on('invalid', () => invalid++);

    // The model tracks each document's stored text, whether it was ever valid, and the jointly valid states.
    const text0 = hasDefault ? null : JSON.stringify(fallback);
    const now: Record<string, string | null> = { one: text0, two: text0 };
    const wasValid: Record<string, boolean> = { one: !hasDefault, two: !hasDefault };
    const expected: string[] = [];
    let expectedInvalid = 0;
    const isValid = (written: string | null): boolean => /^\{"perSecond":-?\d\}$/.test(written ?? '');
    const faults = new FaultInjector(harness, writer, network);
    let revision = 0;
    for (const action of actions) {
      if ('disturb' in action) {
        // With defaults, the value depends on which versions the reader saw, so gaps would make it unpredictable.
        const leavesNoGap = action.disturb !== 'compact' && action.disturb !== 'restore';
        if (leavesNoGap || !hasDefault) await faults.inject(action.disturb, revision);
        continue;
      }
      const written = fields.flatMap((field) => {
        const next = action.write[field];
        return next === undefined || (next === null && now[field] === null) ? [] : [{ field, next }];
      });
      const [first, ...others] = written.map(({ field, next }) => {
        const key = `config/${field === 'one' ? one : two}`;
        return next === null ? { delete: key } : { put: key, value: next };
      });
      if (first === undefined) continue;
      ({ revision } = await writer.txn({ then: [first, ...others] }));
      for (const { field, next } of written) {
        now[field] = next;
        if (isValid(next)) wasValid[field] = true;
        else if (next !== null || wasValid[field]) expectedInvalid++;
      }
      const texts = fields.map((field) => now[field] ?? (hasDefault ? JSON.stringify(fallback) : null));
      if (texts.every(isValid)) expected.push(`{"one":${texts[0]},"two":${texts[1]}}`);
    }
    faults.heal();
    const last = { one: { perSecond: 1_000 }, two: { perSecond: 1_001 } };
    const then = [
      { put: `config/${one}`, value: JSON.stringify(last.one) },
      { put: `config/${two}`, value: JSON.stringify(last.two) },
    ];
    ({ revision } = await writer.txn({ then }));
    await until(() => config.revision === revision);
    assert.deepEqual(config.value, last);
    expected.push(JSON.stringify(last));
    if (!faults.mayHaveGaps) {
      assert.deepEqual(emitted, expected);
      assert.equal(invalid, expectedInvalid);
    } else {
      // With gaps, the observed values must be a subsequence of the expected ones.
      let from = 0;
      for (const seen of emitted) {
        const found = expected.indexOf(seen, from);
        assert.ok(found >= from, `${seen} is not in ${expected.slice(from).join()}`);
        from = found;
      }
    }
    await config.close();
  });
  await fc.assert(property, { numRuns: 30, endOnFailure: true });
});
