import type { Bug } from '../bug.ts';

const samples = 'member/src/replication/divergence/digest-samples.ts';
const detector = 'member/src/replication/divergence/divergence-detector.ts';

/** Bugs in the comparison of digests. */
const planted: readonly Bug[] = [
  {
    name: 'digests-of-different-indexes',
    what: "a member compares its digest with a peer's latest one, whatever its index",
    seenIn: 'the rule that states are equal only at the same index',
    edits: [
      {
        file: samples,
        find: 'this.#received.get(member)?.get(own.index);',
        replace: '[...(this.#received.get(member)?.values() ?? [])].at(-1);',
      },
    ],
  },
  {
    name: 'digests-never-overlap',
    what: 'members take digests only when they report, so busy ones have no index in common',
    seenIn: 'etcd #13766, #14325: the check ran, but compared nothing',
    edits: [{ file: samples, find: 'if (period !== this.#period) this.take();', replace: 'void this.#period;' }],
    onlyWith: 'state mutations',
  },
  {
    name: 'digest-forgets-overwritten-writes',
    what: 'a wrong write goes unnoticed if the key is written again before the next digest',
    seenIn: 'etcd #14120',
    edits: [
      {
        file: 'state-machine/src/apply.ts',
        find: '(counters.writesChecksum + state.keys.checksum(version)) >>> 0',
        replace: '0 * version',
      },
    ],
    onlyWith: 'state mutations',
  },
  {
    name: 'learners-vote-on-digests',
    what: 'learners count toward the majority that decides which state is right',
    seenIn: 'Raft dissertation §4.2.1',
    edits: [
      {
        file: 'member/src/peers/membership.ts',
        find: 'return votersOf(this.#committed);',
        replace: 'return membersOf(this.#committed);',
      },
    ],
    onlyWith: 'state mutations',
  },
  {
    name: 'half-decides-on-digests',
    what: 'a member stops although only half of the voters have another digest',
    seenIn: 'cockroach #173894, etcd #14828',
    edits: [{ file: samples, find: '.length > voters.length);', replace: '.length >= voters.length);' }],
    onlyWith: 'state mutations',
  },
  {
    name: 'dispute-before-all-reports',
    what: 'a healthy member stops serving at the first digest that differs, although a majority is about to decide',
    seenIn: 'cockroach #41893',
    edits: [{ file: detector, find: '>= bounds.disputeDelayMs;', replace: '>= 0 && opponents.length > 0;' }],
    onlyWith: 'state mutations',
  },
  {
    name: 'unchecked-snapshot',
    what: 'a leader sends its state as a snapshot before another voter has matched it',
    seenIn: 'cockroach #41893',
    edits: [
      {
        file: detector,
        find: 'await this.#crossCheck(exported.meta.position.index);',
        replace: 'void this.#crossCheck(exported.meta.position.index).catch(() => {});',
      },
    ],
    onlyWith: 'state mutations',
  },
];

export const divergenceBugs: readonly Bug[] = planted.map((bug) => ({ ...bug, mode: 'whole members' }));
