import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberId } from '@conclave/core';
import { limits } from '@conclave/protocol';
import { PeerProtocolError } from '../peers/wire.ts';
import {
  decodeRepairAnswer,
  decodeRepairRequest,
  encodeRepairAnswer,
  encodeRepairRequest,
  type RepairRequest,
} from './messages.ts';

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

test('an answer without a level comes from a cluster at level 1', () => {
  const member = 1 as MemberId;
  const sender = { clusterId: 'test', members: [], from: member, endorsements: [], level: 2 };
  const frame = encodeRepairAnswer({ ...sender, outcome: 'offered', obstacle: null, member, proof: null });
  assert.equal(decodeRepairAnswer(frame).level, 2);
  assert.equal(decodeRepairAnswer(frame.subarray(0, -8)).level, 1);
});

test('any description of the damage fits into a log entry, and is safe to print', () => {
  const { problem } = decodeRepairRequest(encodeRepairRequest({ ...request, problem: '\u001b😀'.repeat(1_000) }));
  assert.equal(problem, '?'.repeat(limits.maxRepairProblemBytes));
});
