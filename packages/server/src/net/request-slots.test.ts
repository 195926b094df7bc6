import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RequestSlots } from './request-slots.ts';

/** Issues requests and records the order in which they start. */
class Requests {
  readonly #slots = new RequestSlots(4);
  readonly #ends = new Map<string, AbortController>();
  readonly started: string[] = [];

  begin(name: string): Promise<boolean> {
    const end = new AbortController();
    this.#ends.set(name, end);
    const [client = ''] = name.split(' ');
    const started = this.#slots.take(client, end.signal);
    void started.then((isStarted) => isStarted && this.started.push(name));
    return started;
  }

  async end(name: string): Promise<void> {
    this.#ends.get(name)?.abort();
    await settled();
  }
}

/** Waits for pending promise callbacks to run. */
async function settled(): Promise<void> {
  await new Promise((resolve) => setImmediate(resolve));
}

test('requests over the share of their client wait, and clients take turns', async () => {
  const requests = new Requests();
  for (const name of ['a 1', 'a 2', 'a 3', 'a 4', 'b 1', 'b 2', 'c 1']) void requests.begin(name);
  await settled();
  assert.deepEqual(requests.started, ['a 1', 'a 2', 'b 1', 'c 1']);
  await requests.end('a 1');
  await requests.end('b 1');
  await requests.end('a 2');
  assert.deepEqual(requests.started.slice(4).toSorted(), ['a 3', 'b 2'].toSorted());
  for (const name of ['c 1', 'a 3', 'b 2']) await requests.end(name);
  assert.equal(requests.started.at(-1), 'a 4');
});

test('a request aborted while waiting never starts and uses no slot', async () => {
  const requests = new Requests();
  for (const name of ['a 1', 'a 2']) void requests.begin(name);
  const waiting = requests.begin('a 3');
  await requests.end('a 3');
  assert.equal(await waiting, false);
  void requests.begin('a 4');
  await requests.end('a 1');
  assert.deepEqual(requests.started, ['a 1', 'a 2', 'a 4']);
});
