import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberId } from '@conclave/core';
import { leadership, stubContext } from '../../../testing/stubs.ts';
import type { Timers } from '../../environment.ts';
import { Random } from '../../in-memory/random.ts';
import { decodePeerFrame, encodePeerFrames } from '../../peers/codec.ts';
import type { Packed, PeerMessage } from '../../peers/messages.ts';
import { PeerMessenger } from '../../peers/messenger.ts';
import { Renewals } from './renewals.ts';

const [leader, member] = [1 as MemberId, 2 as MemberId];
interface Follower {
  readonly renewals: Renewals;
  /** Renews a lease, and returns the request that went to the leader. */
  readonly renew: (lease: number) => Packed<'renew'>;
  readonly receive: (message: PeerMessage) => void;
  readonly results: unknown[];
}

/** Each process of a member has its own `seed`. */
function startFollower(seed = 1): Follower {
  const soon: (() => void)[] = [];
  const timers: Timers = { after: () => () => {}, soon: (run) => void soon.push(run) };
  const sent: Packed<'renew'>[] = [];
  const transport = {
    send: (_to: MemberId, _channel: string, frame: Uint8Array) => {
      for (const message of decodePeerFrame(frame, member, leader)) if (message.type === 'renew') sent.push(message);
      return true;
    },
    bufferedBytes: () => 0,
    setPeers: () => {},
  };
  const context = stubContext({
    timers,
    transport,
    prng: new Random(seed),
    settings: { id: member },
    machine: { level: 1 },
  });
  const messenger = new PeerMessenger(context);
  const renewals = new Renewals(context, messenger);
  const receive = (message: PeerMessage): void => {
    for (const frame of encodePeerFrames([message], 1)) messenger.receive(leader, frame);
  };
  renewals.leadershipChanged(leadership(leader));
  const results: unknown[] = [];
  const renew = (lease: number): Packed<'renew'> => {
    renewals.renew([lease], [], (ttlsMs) => results.push(ttlsMs));
    for (let run = soon.shift(); run !== undefined; run = soon.shift()) run();
    return sent.at(-1) as Packed<'renew'>;
  };
  return { renew, receive, renewals, results };
}

test('a response to a previous process of the member confirms no renewal after a restart', () => {
  const before = startFollower();
  const { request } = before.renew(7);
  const after = startFollower(2);
  const { request: own } = after.renew(8);
  after.receive({ type: 'renewed', isReprieve: false, request, lost: [], ttlsMs: [1_000] });
  assert.deepEqual(after.results, []);
  after.receive({ type: 'renewed', isReprieve: false, request: own, lost: [], ttlsMs: [2_000] });
  assert.deepEqual(after.results, [[2_000]]);
});

test('the renewals of one turn are answered separately, so that none waits for the lease of another client', () => {
  const { receive, renew, renewals, results } = startFollower();
  renewals.renew([7], [], () => assert.fail('the leader holds this renewal back'));
  const { leases, request } = renew(8);
  receive({ type: 'renewed', isReprieve: false, request, lost: [], ttlsMs: leases.map(() => 1_000) });
  assert.deepEqual(results, [[1_000]]);
});

test('stopping fails sent, unsent and later renewals', () => {
  const { renew, renewals, results } = startFollower();
  renew(7);
  renewals.renew([8], [], (ttlsMs) => results.push(ttlsMs));
  renewals.stop();
  assert.deepEqual([...results], [null, null]);
  renewals.renew([9], [], (ttlsMs) => results.push(ttlsMs));
  assert.deepEqual([...results], [null, null, null]);
});
