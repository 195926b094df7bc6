import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberId } from '@conclave/core';
import { packedMessages } from '../../peers/messages.ts';
import { bounds } from '../../settings.ts';
import { DigestSamples } from './digest-samples.ts';

const voters = [1, 2, 3] as MemberId[];
const [self, second, third] = voters as [MemberId, MemberId, MemberId];

/** A member whose state is a sum that `error` makes wrong. The log has ten entries per second. */
class Replica {
  readonly samples: DigestSamples;
  readonly applied = { index: 0, term: 1 };
  stampedAtMs = 0;
  error = 0;
  digests = 0;

  constructor(id: MemberId) {
    this.samples = new DigestSamples(id, this, 0);
  }

  digest(): { count: number; high: number; low: number } {
    this.digests++;
    return { count: 1, high: this.applied.index, low: this.error };
  }

  apply(entries: number): void {
    for (let i = 0; i < entries; i++) {
      this.stampedAtMs = 100 * ++this.applied.index;
      this.samples.entryApplied();
    }
  }
}

test('a busy member takes one digest per second of the log, and an idle one takes none', () => {
  const replica = new Replica(self);
  replica.apply(35);
  for (let report = 0; report < 100; report++) replica.samples.take();
  assert.deepEqual(
    replica.samples.recent.map(({ index }) => index),
    [10, 20, 30, 35],
  );
  assert.equal(replica.digests, 4);
});

test('a member that is minutes behind is compared with digests that its peers no longer report', () => {
  const [slow, fast] = [new Replica(self), new Replica(second)];
  for (let seconds = 0; seconds < 240; seconds++) {
    fast.apply(10);
    for (const peer of [second, third]) slow.samples.receive(peer, fast.samples.recent);
  }
  slow.apply(10);
  assert.deepEqual(slow.samples.compareWithMajority(self, voters), { index: 10, isEqual: true });
  slow.error = 1;
  slow.apply(10);
  assert.deepEqual(slow.samples.compareWithMajority(self, voters), { index: 20, isEqual: false });
});

test("one peer's garbage neither outvotes a member nor displaces another peer's digests", () => {
  const [own, peer] = [new Replica(self), new Replica(second)];
  for (const replica of [own, peer]) replica.apply(10);
  own.samples.receive(second, peer.samples.recent);
  const digest = 'f'.repeat(24);
  own.samples.receive(third, [{ index: 10, term: 1, digest }]);
  assert.deepEqual(own.samples.compareWithMajority(third, voters), { index: 10, isEqual: false });
  for (let i = 0; i < bounds.retainedDigests; i++)
    own.samples.receive(third, [{ index: Number.MAX_SAFE_INTEGER - i, term: 1, digest }]);
  assert.equal(own.samples.compareWithPeer(third), null, 'the oldest digest was dropped');
  assert.deepEqual(own.samples.compareWithMajority(self, voters), { index: 10, isEqual: true });
});

test('digests after entries of different terms are not compared', () => {
  const [own, peer] = [new Replica(self), new Replica(second)];
  peer.applied.term = 2;
  peer.error = 1;
  for (const replica of [own, peer]) replica.apply(10);
  for (const id of [second, third]) own.samples.receive(id, peer.samples.recent);
  assert.equal(own.samples.compareWithMajority(self, voters), null);
});

test('a report with malformed or too many digests is rejected', () => {
  const check = (samples: unknown) => () => packedMessages.report.digests.read(samples, 'digests');
  const sample = { index: 1, term: 1, digest: '0'.repeat(24) };
  assert.throws(check(Array.from({ length: 9 }, () => sample)), /digests has 9 items, the limit is 8/);
  assert.throws(check([{ ...sample, digest: '0'.repeat(1e6) }]), /digest must be 24 hexadecimal digits/);
  assert.throws(check([{ ...sample, index: -1 }]), /index must be an unsigned integer, got -1/);
});
