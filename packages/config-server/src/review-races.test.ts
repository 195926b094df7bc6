// What happens to a write, and to other writes, while its review takes time.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connectedMember } from '@conclave/client/internal';
import { rollbackConfig, setConfigs } from '@conclave/config';
import { policyKey, releaseKey } from '@conclave/config/internal';
import { Permissions, ProtocolError } from '@conclave/protocol';
import { ConfigCluster } from '../testing/cluster.ts';
import { manage, refused } from '../testing/documents.ts';
import { review, type Validate } from './review.ts';
import { validate } from './validate.ts';

/** Holds the validations of one value until `open` is called. */
class Gate {
  waiting = 0;
  open: () => void = () => {};
  #text: string | null = null;
  #opened: Promise<void> = Promise.resolve();

  readonly validate: Validate = async (validation) => {
    if (validation.value !== null && new TextDecoder().decode(validation.value) === this.#text) {
      this.waiting++;
      await this.#opened;
    }
    return validate(validation);
  };

  hold(text: string): void {
    [this.#text, this.waiting] = [text, 0];
    this.#opened = new Promise((resolve) => {
      this.open = resolve;
    });
  }
}

test('a verdict does not outlive the state that it was made for', async () => {
  const gate = new Gate();
  await using cluster = await ConfigCluster.start({ validator: gate.validate });
  const [slow, other] = [await cluster.connect(), await cluster.connect()];
  const race = async <T>(text: string, write: () => Promise<T>, meanwhile: () => Promise<unknown>): Promise<T> => {
    gate.hold(text);
    const writing = write();
    await cluster.until(() => gate.waiting > 0);
    await meanwhile();
    gate.open();
    return writing;
  };
  const limit = async (maximum: number, client = other): Promise<unknown> =>
    client.put(policyKey('config/a'), JSON.stringify({ schema: { maximum } }));
  const put =
    (text: string, client = slow) =>
    async (): Promise<unknown> =>
      client.put('config/a', text);
  await manage(other, 'a', {});

  await refused(
    race('5', put('5'), async () => limit(3)),
    'schema',
  );
  await race('5', put('5'), async () => limit(9));
  await refused(
    race('5', async () => limit(6, slow), put('8', other)),
    'schema',
    /stored value/,
  );

  const branches = async (): Promise<unknown> =>
    slow.txn({
      if: [{ key: 'switch', target: 'mod', op: '=', value: 0 }],
      then: [{ put: 'config/a', value: '2' }],
      else: [{ put: 'config/a', value: '99' }],
    });
  await refused(
    race('2', branches, async () => other.put('switch', '')),
    'schema',
  );

  const both = async (): Promise<unknown> =>
    slow.txn({ then: ['a', 'b'].map((name) => ({ put: `config/${name}`, value: '2' })) });
  await refused(
    race('2', both, async () => other.put(policyKey('config/b'), '{"schema":false}')),
    'schema',
  );
  await race('99', put('99'), async () => other.delete(policyKey('config/a')));
});

for (const identity of ['session', 'idempotency-key'] as const) {
  test(`a write that is resent during its review applies once, with the identity ${identity}`, async () => {
    const gate = new Gate();
    await using cluster = await ConfigCluster.start({ members: 3, validator: gate.validate });
    const process = cluster.process();
    const client = await process.connect({ identity, preferLeader: false });
    await manage(client, 'a', {});
    const faults = [
      () => process.connections.at(-1)?.lose(),
      () => process.connections.at(-1)?.closeByMember('test'),
      async () => {
        const member = connectedMember(client) as number;
        await cluster.hosts.kill(member);
        process.connections.at(-1)?.closeByMember('test');
      },
    ];
    for (const [index, fault] of faults.entries()) {
      gate.hold('2');
      const writing = client.put('config/a', '2');
      await cluster.until(() => gate.waiting === 1);
      await fault();
      await cluster.until(() => gate.waiting === 2);
      gate.open();
      await writing;
      await cluster.sleep(1_000);
      assert.equal((await client.get('config/a'))?.version, index + 2);
    }
  });
}

test('a waiting review delays no other write and no rollback, and a write that has timed out never applies', async () => {
  const gate = new Gate();
  await using cluster = await ConfigCluster.start({ validator: gate.validate });
  const [slow, other] = [await cluster.connect(), await cluster.connect()];
  await manage(other, 'a', {});
  await manage(other, 'open', { rollout: { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 } });
  await manage(other, 'completed', {});
  await setConfigs(other, [{ name: 'open', text: '2' }]);
  const proposal = { state: 'proposed', documents: ['config/completed'], text: '2', author: null, reason: null };
  await other.put(releaseKey('config/completed'), JSON.stringify(proposal));
  await cluster.ended(other, 'completed');

  gate.hold('1');
  const writing = assert.rejects(slow.put('config/a', '1', { timeoutMs: 5_000 }), {
    code: /DEADLINE_EXCEEDED|UNKNOWN/,
  });
  await cluster.until(() => gate.waiting > 0);
  await slow.put('config/unmanaged', '1');
  for (const name of ['open', 'completed']) await rollbackConfig(other, name);
  await other.put('config/a', '3');
  await writing;
  await cluster.sleep(1_000);
  gate.open();
  await cluster.sleep(1_000);
  assert.equal((await other.get('config/a'))?.text(), '3');
});

test('a rollback passes a full pool of reviews', async () => {
  const gate = new Gate();
  await using cluster = await ConfigCluster.start({ validator: gate.validate });
  const client = await cluster.connect();
  await manage(client, 'a', {});
  await manage(client, 'open', { rollout: { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 } });
  await setConfigs(client, [{ name: 'open', text: '2' }]);
  gate.hold('1');
  for (let i = 0; i < 256; i++) (await cluster.connect()).put('config/a', '1', { timeoutMs: 60_000 }).catch(() => {});
  await cluster.sleep(100);
  await assert.rejects(client.put('config/a', '2', { timeoutMs: 1_000 }), /wait for their review/);
  assert.equal((await rollbackConfig(client, 'open', { timeoutMs: 1_000 })).ok, true);
  gate.open();
});

test('the pool of reviews counts the real size of compressed documents', async () => {
  const gate = new Gate();
  await using cluster = await ConfigCluster.start({ validator: gate.validate });
  const client = await cluster.connect();
  await manage(client, 'a', {});
  const large = '1'.padEnd(1_048_576);
  gate.hold(large);
  for (let i = 0; i < 16; i++) (await cluster.connect()).put('config/a', large, { timeoutMs: 60_000 }).catch(() => {});
  await cluster.sleep(1_000);
  await assert.rejects(client.put('config/a', large, { timeoutMs: 1_000 }), /wait for their review/);
  gate.open();
});

test('the managed writes of one connection keep their order', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect();
  await manage(client, 'a', {});
  const results = await Promise.all(Array.from({ length: 300 }, async (_, i) => client.put('config/a', `${i}`)));
  const revisions = results.map(({ revision }) => revision);
  assert.deepEqual(
    revisions,
    revisions.toSorted((a, b) => a - b),
  );
});

test('a validator that is unavailable lets no write pass, and the client tries again', async () => {
  let failures = 0;
  const validator: Validate = async (validation) => {
    if (failures-- > 0) throw new ProtocolError('UNAVAILABLE', 'the validator stopped');
    return validate(validation);
  };
  await using cluster = await ConfigCluster.start({ validator });
  const client = await cluster.connect();
  await manage(client, 'a', {});
  failures = 3;
  await refused(client.put('config/a', 'text'), 'json');
});

test('a review parses the records of each document in a turn of its own', async () => {
  const encode = (text: string): Uint8Array => new TextEncoder().encode(text);
  const writes = ['a', 'b', 'c'].map((name) => {
    const key = encode(policyKey(`config/${name}`));
    return { type: 'put', key, value: encode('{}'), lease: null, returnPrevious: false } as const;
  });
  const permissions = new Permissions([{ permission: 'admin', range: null }]);
  const sender = { author: null, principal: null, sub: null, roles: [], permissions };
  let turns = 0;
  const inTurn = async <Result>(work: () => Result): Promise<Result> => {
    turns++;
    return work();
  };
  assert.equal(
    await review(
      {
        writes,
        stored: [],
        sender,
        client: '',
        isEmergency: false,
        isWanted: () => true,
        inTurn,
        storedValue: () => null,
        writtenValue: () => null,
        oldestRevisionOf: () => 0,
        findRole: () => undefined,
        hasIssuer: () => false,
      },
      validate,
    ),
    null,
  );
  assert.ok(turns >= writes.length, `${turns} turns`);
});
