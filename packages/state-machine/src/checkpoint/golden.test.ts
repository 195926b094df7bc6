// Golden bytes of record format 1, covering every table but the rules, which `access/rules.test.ts` has. After a
// release, these bytes must never change (docs/internals/levels.md).
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MachineMember } from '../../testing/member.ts';
import { acquire, election, episode, lock, one, put, remove, session, sessionOpen } from '../../testing/operations.ts';
import { bytes, hex } from '../../testing/plain.ts';

const golden: Readonly<Record<string, string>> = {
  '00': '019102b09636f94172c1d7',
  '01': '01990505070201cd080300ce19d1d2abcb427a0c4506c000004d35587a00c34687',
  '020000000000000001':
    '019601cd2710c092a831302e302e302e37cd9d78c093c4200505050505050505050505050505050505050505050505050505050505050505c40b92a46e616d65a47465737400d4c260f05f8c4fec',
  '03': '019302cee9726ab4ce509247176ad132090255e5c3',
  '0400000000000000010000000000000002':
    '019e0102919392c402656501a96578636c757369766501000332c40963616e64696461746590cb427a0c4506c0000003c200c0a831302e302e302e37f2b875adce54e705',
  '0400000000000000010000000000000003':
    '019e0103919392c4026c6c01a96578636c757369766501000400c090cb427a0c4506c0000004c2cd271092a831302e302e302e37cd9d78a831302e302e302e3727a6aee6d2e61e28',
  '050000000000000001':
    '019401c400ce240c84079b9192a46c6f636bc4016c0401c0c0cb427a0c4506c00000cb427a0c4506c00000a77265766f6b6564c0c0c01a6ad8f3168a15b5',
  '060000000000000001': '0193010191026a292bbd6a25961d',
  '072f6f6e6365':
    '0197c4052f6f6e636505ce000927c792d2fa9baaa4ce61c3999392a831302e302e302e37cd9d78c292a56279746573c407940c04c3cd27108470df3b267c21ba',
  '08': '01940309c2cb427a0c4506c00000f6806df3ecc1004a',
  '090000000000000001':
    '019901a5766f746572a161a877733a2f2f613a31a877733a2f2f613a32a16b90c0cb427a0c976c800000ad2e51cc31ee58bc',
  '090000000000000002':
    '019902a76c6561726e6572a162a877733a2f2f623a31a877733a2f2f623a32c090c4200606060606060606060606060606060606060606060606060606060606060606cb427a0c976c8000005b7f9cbf507d01b0',
  '0a': '019acd03e8ce0007a120ce40000000cb41fcf7c58000000000909a93c40700616c6f636b73c4056c6f636b730593c40900616d656d62657273c4076d656d626572730593c407006172756c6573c40572756c65730593c40a006173657373696f6e73c40873657373696f6e730593c40a006173657474696e6773c40873657474696e67730593c410636f6e636c6176652f706f6c6963792fc4067368617265640593c417636f6e636c6176652f706f6c6963792f636f6e6669672fc4000593c411636f6e636c6176652f72656c656173652fc4067368617265640593c418636f6e636c6176652f72656c656173652f636f6e6669672fc4000593c407636f6e6669672fc400059194070505cd08039794c400919407050000000094c4056c6f636b73919407050000000094c4076d656d62657273919407050000000094c40572756c6573919407050000000094c40873657373696f6e73919407050000000094c40873657474696e6773919407050000000094c406736861726564919407050000000090736c11f31bece18c',
  '0c': '01919196c402702fc09200009200009203c0c0c7781c7247112911',
  '0d': '01919293a12aa873657373696f6e730493a12aa777617463686573058163f662284852d8',
  '0e': '0193ce000186a0cd03e8ce00180000ff038bd8bacb23e9',
  '1000000000000000010000000000000002': '019401020091a772657175657374f661e368accc972e',
  '1000000000000000010000000000000003': '019401030092a872656c656173656404951f787c5b545496',
  '1000000000000000010000000000000004':
    '019401040094a56572726f72b0494e56414c49445f415247554d454e54ab6e6f742d6170706c696564c0f6ba3af0a42a89b4',
  '116f7574616765': '0192a66f75746167659196a66f7574616765a66f7574616765c00102a164cc8e70b9e6b62a7f',
  '12': '0192c400919b0192a46c6f636bc4016cc00102c20304050694a3616e6ec0a67368617265640771c718e51053e5f1',
  f00000000000000000: '01919200010d7b5537a4de5f01',
  f10000000000000000:
    '01ff00001b02000001a0c4506c000100030061006e006e0100030077006800790000000700020100016b76ff00000b03000001a0c4506c00000001000011000301010300656563616e646964617465ff00000b05000001a0c4506c0000000200000601000000016bf610ea1d21cd2aba',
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

function populatedMember(): MachineMember {
  const member = new MachineMember();
  const at = { clusterTimeMs: 7, wallTimeMs: 1_790_000_000_000 };
  member.do(sessionOpen(5), { ...at, flow });
  member.do(put('k', 'v'), { ...at, ...session(1, 1), author: 'ann', reason: 'why' });
  member.do(acquire(election('e'), { lockDelayMs: 50 }), { ...at, ...session(1, 2) });
  member.do(acquire(lock('l')), { ...at, ...session(1, 3) });
  member.do(
    { type: 'lockRevoke', name: lock('l'), fence: 4, holder: null, now: false },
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
  member.do({ type: 'compact', revision: 5, keepExtended: false }, at);
  member.do(
    {
      type: 'quotaSet',
      cluster: [{ resource: 'txnOps', limit: 1_000 }],
      prefixes: [{ prefix: bytes('p/'), resource: 'keys', limit: 3 }],
      principals: [
        { principal: '*', resource: 'watches', limit: 5 },
        { principal: '*', resource: 'sessions', limit: 4 },
      ],
    },
    at,
  );
  const incident = { kind: 'outage', severity: 'outage', member: null, sinceMs: 1, untilMs: 2, detail: 'd' } as const;
  member.do({ type: 'incidentSet', incident }, at);
  member.do({ type: 'episodeSet', namespace: bytes(''), episode: episode(1, 'l') }, at);
  member.do({ type: 'clusterLevel', level: 2 }, at);
  member.machine.sweep(100);
  member.checkpoint();
  return member;
}
