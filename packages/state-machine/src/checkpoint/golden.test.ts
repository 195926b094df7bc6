// Golden bytes of record format 1, covering every table. After a release, any change needs a new format number.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Member } from '../../testing/member.ts';
import { acquire, election, lock, one, put, remove, session, sessionOpen } from '../../testing/operations.ts';
import { bytes, hex } from '../../testing/plain.ts';

const golden: Readonly<Record<string, string>> = {
  '01': '010000000000000004000000000000000400000000000000070000000000000002000000000000000100000000000008030000000000000000c80c72243c56f2fc',
  '020000000000000001':
    '0100002710000000000000000100000000000800310030002e0030002e0030002e00379d7800010000002005050505050505050505050505050505050505050505050505050505050505050000000000000001000000000000000000010004006e0061006d006500040074006500730074000101098ffc1a4670f908',
  '03': '010000000000000002857b9a0d74add470b4c707e2003e68b5',
  '0400000000000000010000000000000002':
    '01000100000000026565000000010000000100000000000000030000000000000002000001a0c4506c000000003200000000010000000963616e646964617465000000d6af45b8ccd06577',
  '0400000000000000010000000000000003':
    '01000100000000026c6c000000010000000100000000000000040000000000000003000001a0c4506c00000000000000271000000001000800310030002e0030002e0030002e00379d7800c86d80107da95ebe',
  '056c6c':
    '01000800310030002e0030002e0030002e00370000000000000005000000000001000000000000000100000000000000030000000000000003000001a0c4506c00000001a0c4506c00012516b02febbddaef',
  '0600000000000000010000000000000002': '01000000000354cbe4d3e668caae',
  '0600000000000000010000000000000003': '01000000000600000000000000035e64fa12d265aa1b',
  '0600000000000000010000000000000004': '010000000001000100005ad9e4eeddaa9a6f',
  '072f6f6e6365':
    '01000000000000000500000000000927c7c4e65971f3f03984000800310030002e0030002e0030002e00379d78000000000007940c03c3cd2710cc73d71f7e757d45',
  '08': '0100000000000000030000000000000009000001c6694fcd93ff6069',
  '0900000001':
    '010100010061000800770073003a002f002f0061003a0031000800770073003a002f002f0061003a003200010001006b000001a0c976c800009d4d472aab44a2a0',
  '0900000002':
    '010000010062000800770073003a002f002f0062003a0031000800770073003a002f002f0062003a00320100000020060606060606060606060606060606060606060606060606060606060606060600000001a0c976c80000fafe0b2763545eb3',
  '0a': '0100000000000003e8000000000007a120000000004000000000000001cf7c58000000000000000000000000000000000000000000000000000000000000000004000100000007636f6e6669672f00000000000000000001000000000000000700000000000000040000000000000004000000000000080300010000000000000007000000000000000400000000000000000000000000000000a3aa6df986e8f590',
  f00000000000000000: '0101000000000117db10bffdb7db60',
  f10000000000000000:
    '01ff00001b01000001a0c4506c000100030061006e006e0100030077006800790000000700010100016b76ff00000b02000001a0c4506c00000001000011000201010300656563616e646964617465ff00000b04000001a0c4506c0000000200000601000000016b71de9e6cbf5597d7',
};

const [clientUrl, peerUrl] = ['ws://a:1', 'ws://a:2'];
const flow = { client: '10.0.0.7', connection: 40_312 };
const second = { name: 'b', clientUrl: 'ws://b:1', peerUrl: 'ws://b:2' };

test('records are encoded as specified in docs/internals/state-format.md', () => {
  const member = populatedMember();
  const found = Object.fromEntries([...member.store.records].map(([key, { value }]) => [key, hex(value)]));
  assert.deepEqual(found, golden);
});

test('records of format 1 load', () => {
  const member = populatedMember();
  const before = member.machine;
  member.restart();
  assert.deepEqual(member.machine.applied, before.applied);
  assert.deepEqual(member.machine.digest(), before.digest());
});

function populatedMember(): Member {
  const member = new Member();
  const at = { clusterTimeMs: 7, wallTimeMs: 1_790_000_000_000 };
  member.do(sessionOpen(5), { ...at, flow });
  member.do(put('k', 'v'), { ...at, ...session(1, 1), author: 'ann', reason: 'why' });
  member.do(acquire(election('e'), { lockDelayMs: 50 }), { ...at, ...session(1, 2) });
  member.do(acquire(lock('l')), { ...at, ...session(1, 3) });
  member.do(
    { type: 'lockRevoke', name: lock('l'), fence: 3, holder: null, now: false },
    { ...at, identity: { by: 'key', key: bytes('once') }, flow },
  );
  member.do(remove(one('k')), at);
  member.do(Uint8Array.of(0xc1), { ...at, ...session(1, 4) });
  member.do(
    { type: 'memberSeed', members: [{ member: 1, name: 'a', clientUrl, peerUrl, role: 'voter', key: 'k' }] },
    at,
  );
  member.do({ type: 'memberAdd', ...second, joinSecretHash: new Uint8Array(32).fill(6), role: 'learner' }, at);
  const rules = {
    ageMs: 1_000,
    revisions: null,
    bytes: null,
    extendedPrefixes: null,
    extendedAgeMs: null,
    extendedChanges: 0,
  };
  member.do({ type: 'retentionSet', ...rules }, at);
  member.do({ type: 'retentionApply' }, at);
  member.do({ type: 'compact', revision: 4 }, at);
  member.machine.sweep(100);
  member.checkpoint();
  return member;
}
