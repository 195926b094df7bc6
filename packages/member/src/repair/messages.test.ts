import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits } from '@conclave/protocol';
import { PeerProtocolError } from '../peers/wire.ts';
import { decodeRepairRequest, encodeRepairRequest, type RepairRequest } from './messages.ts';

const request: RepairRequest = {
  problem: 'bad log',
  isDiverged: true,
  release: '1.0.0',
  peerUrl: 'ws://a:1',
  obstacle: null,
  joinSecretHash: new Uint8Array(32).fill(1),
  proof: null,
};

test('a request is decoded whole or not at all', () => {
  const frame = encodeRepairRequest(request);
  assert.deepEqual(decodeRepairRequest(frame), request);
  for (let length = 0; length < frame.length; length++)
    assert.throws(() => decodeRepairRequest(frame.subarray(0, length)), PeerProtocolError);
  const shortHash = encodeRepairRequest({ ...request, joinSecretHash: new Uint8Array(31) });
  assert.throws(() => decodeRepairRequest(shortHash), /must have 32 bytes, got 31/);
});

test('any description of the damage fits into a log entry, and is safe to print', () => {
  const { problem } = decodeRepairRequest(encodeRepairRequest({ ...request, problem: '\u001b😀'.repeat(1_000) }));
  assert.equal(problem, '?'.repeat(limits.maxRepairProblemBytes));
});
