import type { Bug } from '../bug.ts';

const damagedMember = 'member/src/repair/damaged-member.ts';
const repairs = 'member/src/repair/repairs.ts';
const rules = 'member/src/repair/repair-rules.ts';

/** Bugs in the repair of a damaged member. */
const planted: readonly Bug[] = [
  {
    name: 'repair-keeps-id',
    what: 'a repaired member starts with an empty disk under its old ID',
    seenIn: 'thesis §3.8; openraft #2002',
    edits: [{ file: repairs, find: 'member = successor.member as MemberId', replace: 'member = call.peer' }],
  },
  {
    name: 'repair-counts-requester',
    what: 'the leader counts the damaged member toward the quorum for its repair',
    seenIn: 'the rule that a write survives only in a quorum of intact disks',
    edits: [
      { file: rules, find: 'healthy.filter((id) => id !== requester.id)', replace: '[...healthy, requester.id]' },
    ],
  },
  {
    name: 'two-open-repairs',
    what: 'a second repair starts while the first is open',
    seenIn: 'the rule of etcd operators to replace one member at a time',
    edits: [
      { file: rules, find: 'lastRepair.successor !== requester.id', replace: 'lastRepair.successor === 0' },
      {
        file: 'state-machine/src/repair.ts',
        find: 'state.repair.successor !== member',
        replace: 'state.repair.successor === 0',
      },
    ],
  },
  {
    name: 'repair-with-any-key',
    what: "another member's key, such as a removed one, authorizes a repair",
    seenIn: 'the rule that an address alone proves nothing',
    edits: [{ file: repairs, find: 'key !== record.key', replace: "key === ''" }],
  },
  {
    name: 'rejoin-with-any-secret',
    what: 'a wrong rejoin secret authorizes a repair',
    seenIn: 'the rule that an address alone proves nothing',
    edits: [{ file: repairs, find: "rejoinProof(hmac, secret, 'request', call)", replace: 'proof' }],
  },
  {
    name: 'repair-of-running-member',
    what: 'a copied directory replaces a member that is still running',
    seenIn: 'moby/swarmkit #1148',
    edits: [{ file: rules, find: 'requester.silentMs < requester.minSilentMs', replace: 'requester.silentMs < 0' }],
  },
  {
    name: 'repair-retry-takes-second-id',
    what: 'a member that crashed during its repair asks again with a new join secret',
    seenIn: 'promise P4',
    edits: [{ file: damagedMember, find: 'this.#marker = settings.marker;', replace: 'this.#marker = null;' }],
  },
  {
    name: 'repair-moves-files-first',
    what: 'a member moves its files before the repair is committed',
    seenIn: 'seaweedfs #10880',
    edits: [
      {
        file: damagedMember,
        find: '    if (!this.#isGranted(marker)) {\n',
        replace: '    await store.keepDamagedFiles(marker);\n    if (!this.#isGranted(marker)) {\n',
      },
    ],
  },
  {
    name: 'passing-io-error-is-damage',
    what: 'members that met an I/O error at their start keep waiting for a repair after their disks have recovered',
    seenIn: 'Conclave before 1.0',
    edits: [{ file: damagedMember, find: "if (this.#stage === 'waiting') this.#stage = 'withdrawn';", replace: '' }],
  },
  {
    name: 'repair-marker-removed-early',
    what: 'the marker is removed while the damaged files are still in place',
    seenIn: 'the rule that a marker outlasts the work that it guards',
    edits: [
      {
        file: damagedMember,
        find: '    await store.keepDamagedFiles(marker);\n    await store.removeMarker();\n',
        replace: '    await store.removeMarker();\n    await store.keepDamagedFiles(marker);\n',
      },
    ],
  },
];

export const repairBugs: readonly Bug[] = planted.map((bug) => ({ ...bug, mode: 'repairs' }));
