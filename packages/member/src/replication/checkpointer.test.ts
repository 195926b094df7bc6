import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StateMachine } from '@conclave/state-machine';
import { historyKeyBytes, historyPrefix } from '@conclave/storage';
import { command } from '../../../state-machine/testing/member.ts';
import { put } from '../../testing/raw-client.ts';

test('the state machine stores values under the keys that storage recognizes as history', () => {
  const machine = new StateMachine({ values: { read: () => undefined } });
  machine.apply(1, 1, command(put('key', 'the value')));
  const { changes } = machine.takeCheckpoint();
  const holding = changes.filter(({ value }) => value !== null && Buffer.from(value).includes('the value'));
  assert.deepEqual(
    holding.map(({ key }) => [key[0], key.length]),
    [[historyPrefix, historyKeyBytes]],
  );
});
