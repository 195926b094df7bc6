import assert from 'node:assert/strict';
import { test } from 'node:test';
import { append, Cluster, electionMs, messageTo, RaftMember } from '../testing/fixtures.ts';
import type { Message } from './message.ts';
import { RaftNode } from './node.ts';
import { defaultOptions } from './options.ts';
import type { BootState, Index, MemberId, Term } from './types.ts';

const from = 2 as MemberId;
const i = (index: number): Index => index as Index;
const t = (term: number): Term => term as Term;

/** One message of each type, of term `term`. */
function everyMessage(term: Term): Message[] {
  const fields = { from, term };
  return [
    messageTo(1, 'preVote', { ...fields, campaignTerm: t(term + 1), lastIndex: i(9), lastTerm: term }),
    messageTo(1, 'preVoteResponse', { ...fields, campaignTerm: t(term + 1), granted: false }),
    messageTo(1, 'vote', { ...fields, lastIndex: i(9), lastTerm: term }),
    messageTo(1, 'voteResponse', { ...fields, granted: true }),
    messageTo(1, 'append', append(2, term, [0, 0], [term], 1)),
    messageTo(1, 'appendAccepted', { ...fields, match: i(1) }),
    messageTo(1, 'appendRejected', { ...fields, rejected: i(1), hintIndex: i(0), hintTerm: t(0) }),
    messageTo(1, 'heartbeat', { ...fields, commit: i(0), readSequence: 9 }),
    messageTo(1, 'heartbeatResponse', { ...fields, readSequence: 9 }),
    messageTo(1, 'commitNotice', { ...fields, commit: i(0) }),
    messageTo(1, 'readIndexRequest', { ...fields, request: 1 }),
    messageTo(1, 'readIndexResponse', { ...fields, request: 1, index: i(0) }),
  ];
}

for (const role of ['follower', 'candidate', 'leader'] as const) {
  const memberAs = (): RaftMember => {
    const member = new RaftMember({ term: 3, log: [1] });
    if (role === 'leader') member.becomeLeader([3]);
    if (role === 'candidate') {
      member.campaign();
      member.receive('preVoteResponse', { from: 3 as MemberId, term: t(3), campaignTerm: t(4), granted: true });
      member.persist();
    }
    member.outbox = [];
    assert.equal(member.role, role);
    return member;
  };

  for (const { type } of everyMessage(t(0))) {
    // A pre-vote never advances the term, and a leader ignores vote requests.
    const keepsTerm = type === 'preVote' || (type === 'vote' && role === 'leader');

    test(`${role}: ${type} from a higher term ${keepsTerm ? 'changes nothing' : 'advances the term'} (Raft §5.1)`, () => {
      const member = memberAs();
      const before = member.term;
      member.deliver(everyMessage(t(9)).find((message) => message.type === type) as Message);
      assert.equal(member.term, keepsTerm ? before : 9);
      assert.equal(member.role, keepsTerm ? role : 'follower');
    });

    test(`${role}: ${type} from a lower term changes nothing and is never accepted (Raft §5.1)`, () => {
      const member = memberAs();
      const before = { ...member.node.status(), log: member.log };
      member.deliver(everyMessage(t(2)).find((message) => message.type === type) as Message);
      assert.deepEqual({ ...member.node.status(), log: member.log }, before);
      for (const response of member.outbox) {
        assert.equal(response.term, member.term);
        assert.ok(!('granted' in response && response.granted) && response.type !== 'appendAccepted');
      }
    });
  }
}

test('a higher term is written to disk as soon as it is seen (Raft, figure 2)', () => {
  const member = new RaftMember({ term: 1 });
  member.receive('heartbeat', { from, term: t(4), commit: i(0), readSequence: 0 });
  assert.equal(member.writes[0]?.hardState.term, 4);
});

test('a new commit index is saved with the next write and never triggers one (CRDB #28918)', () => {
  const member = new RaftMember();
  member.receive('append', append(2, 1, [0, 0], [1]));
  member.persist();
  member.receive('heartbeat', { from, term: t(1), commit: i(1), readSequence: 0 });
  assert.equal(member.writes.length, 0);
  member.receive('append', append(2, 1, [1, 1], [1]));
  assert.equal(member.writes[0]?.hardState.commit, 1);
});

test('a sole voter commits entries once they are durable, and again after a restart', () => {
  const member = new RaftMember({ voters: [1] });
  member.becomeLeader([]);
  member.propose(1);
  assert.equal(member.committed.length, 1);
  member.persist();
  assert.equal(member.committed.length, 2);
  member.restart();
  member.committed.length = 0;
  member.becomeLeader([]);
  assert.deepEqual(
    member.committed.map(({ term }) => term),
    [1, 1, 2],
  );
});

test('committed entries survive a simultaneous crash of all members', () => {
  const cluster = new Cluster([{}, {}, {}]);
  const leader = cluster.elect(1);
  leader.propose(1, 2);
  cluster.settle();
  assert.equal(leader.committed.length, 3);
  for (const member of cluster.members) {
    member.restart();
    member.committed.length = 0;
  }
  cluster.run(4 * electionMs);
  for (const member of cluster.members) assert.deepEqual(member.log.slice(0, 3), [1, 1, 1]);
  for (const member of cluster.members) assert.ok(member.committed.length >= 4);
});

test('boot fails if the disk has lost acknowledged state', () => {
  const good: BootState = {
    hardState: { term: t(3), vote: null, commit: i(0) },
    acknowledged: { term: t(3), index: i(2) },
    base: { index: i(0), term: t(0) },
    configuration: { voters: [1 as MemberId], votersOutgoing: [], learners: [], learnersNext: [], leaseReads: false },
    terms: [{ term: t(3), first: i(1) }],
    tail: i(2),
    entries: [],
    applied: i(2),
  };
  const start = (boot: Partial<BootState>): RaftNode =>
    new RaftNode({ ...defaultOptions, id: 1 as MemberId }, { ...good, ...boot }, { next: () => 0 }, 0);
  assert.doesNotThrow(() => start({}));
  assert.throws(() => start({ acknowledged: { term: t(3), index: i(3) } }), /the log ends at 2/);
  assert.throws(() => start({ acknowledged: { term: t(4), index: i(2) } }), /the term is 3/);
  assert.throws(() => start({ hardState: { ...good.hardState, term: t(2) } }), /the term is 2/);
});

function startWith(options: object): RaftNode {
  return new RaftNode({ ...defaultOptions, id: 1 as MemberId, ...options }, {} as BootState, { next: () => 0 }, 0);
}

test('invalid options are rejected by name', () => {
  assert.throws(() => startWith({ id: 0 }), /member id .* got 0/);
  assert.throws(() => startWith({ heartbeatMs: 0 }), /heartbeatMs/);
  assert.throws(() => startWith({ maxReadRounds: Number.NaN }), /maxReadRounds/);
  assert.throws(() => startWith({ heartbeatMs: 400 }), /electionMs 1000 is less than 3 times heartbeatMs 400/);
});

test('a clock that goes backward stops the member', () => {
  const member = new RaftMember();
  member.now = 10;
  member.step({ type: 'tick' });
  member.now = 5;
  assert.throws(() => member.step({ type: 'tick' }), /time went back/);
});

test('a member produces no output after a failed assertion', () => {
  const member = new RaftMember();
  member.receive('append', append(2, 1, [0, 0]));
  assert.throws(() => member.receive('append', append(3, 1, [0, 0])), { name: 'RaftAssertionError' });
  assert.throws(() => member.node.takeOutput(), { name: 'RaftAssertionError' });
});

test('an early tick does nothing', () => {
  const member = new RaftMember();
  member.now = electionMs / 2;
  member.step({ type: 'tick' });
  assert.deepEqual([member.role, member.outbox.length], ['follower', 0]);
});

test('a leadership change is reported once', () => {
  const member = new RaftMember({ voters: [1] });
  member.node.step({ type: 'campaign' }, 0);
  assert.equal(member.node.takeOutput().leadership?.role, 'candidate');
  assert.equal(member.node.takeOutput().leadership, null);
});
