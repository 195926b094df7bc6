// Runs the state machine's commands on the member table of a modeled cluster.
import { ProtocolError } from '@conclave/protocol';
import { ApplyContext } from '@conclave/state-machine/src/apply-context.ts';
import { unknownFlow } from '@conclave/state-machine/src/bounds.ts';
import { ChangeTracker } from '@conclave/state-machine/src/checkpoint/change-tracker.ts';
import { RunningDigest } from '@conclave/state-machine/src/encoding/digest.ts';
import { LevelRecord } from '@conclave/state-machine/src/level.ts';
import {
  ClusterRecord,
  type MemberRecord,
  memberAdd,
  memberEnroll,
  memberRole,
} from '@conclave/state-machine/src/members.ts';
import { describeRepair, memberRepair, memberRepairClose, RepairRecord } from '@conclave/state-machine/src/repair.ts';
import { type Cluster, idAt, type Member, type Role, roles } from './state.ts';

type Table = Parameters<typeof memberRepair>[0];
type Row = Pick<Member, 'role' | 'hasKey' | 'isSuccessor'>;

/** Takes the position of a member. Returns `null` if the state machine refuses the command, or it changes nothing. */
type Command = (cluster: Cluster, index: number) => Cluster | null;

const joinSecretHash = new Uint8Array(32);

const roleCommands = roles.map((role) =>
  command((table, context, member) => memberRole(table, context, { type: 'memberRole', member, role })),
);

export function setRole(cluster: Cluster, index: number, role: Role): Cluster | null {
  return roleCommands[roles.indexOf(role)]!(cluster, index);
}

/** Adds a voter whose server runs. A new learner is the same as a new voter that is demoted at once. */
export function add(cluster: Cluster): Cluster | null {
  return addVoter(cluster, 0);
}

const addVoter = command((table, context) => {
  const urls = { clientUrl: 'ws://new:1', peerUrl: 'ws://new:2' };
  memberAdd(table, context, { type: 'memberAdd', name: null, ...urls, joinSecretHash, role: 'voter' });
});

export const enroll: Command = command((table, context, member) =>
  memberEnroll(table, context, { type: 'memberEnroll', member, key: 'key', endorsements: [] }),
);

export const grantRepair: Command = command((table, context, member) => {
  const successor = table.cluster.nextMember;
  memberRepair(table, context, { type: 'memberRepair', member, successor, joinSecretHash, problem: 'damage' });
});

export const closeRepair: Command = command((table, _context, successor) =>
  memberRepairClose(table, { type: 'memberRepairClose', successor }),
);

/** Many clusters have the same table, so each result is computed once. */
function command(apply: (table: Table, context: ApplyContext, member: number) => unknown): Command {
  const results = new Map<number, readonly Row[] | null>();
  const run = (cluster: Cluster, index: number): readonly Row[] | null => {
    const table = tableOf(cluster);
    try {
      apply(table, new ApplyContext(1, 1, 0, null, null, 1, null, 0, unknownFlow), idAt(index));
    } catch (error) {
      if (error instanceof ProtocolError) return null;
      throw error;
    }
    return table.tracker.size === 0 ? null : rowsOf(table);
  };
  return (cluster, index) => {
    let key = 1;
    for (const row of cluster) key = key * 12 + roles.indexOf(row.role) * 4 + 2 * +row.hasKey + +row.isSuccessor;
    key = key * 16 + index;
    const rows = results.getOrInsertComputed(key, () => run(cluster, index));
    if (!rows) return null;
    return rows.map(({ hasKey, isSuccessor, role }, i) => {
      const { health = 'behind', place = 'none' } = cluster[i] ?? {};
      return { role, place, health, hasKey, isSuccessor };
    });
  };
}

function tableOf(cluster: Cluster): Table {
  const records = cluster.map(({ hasKey, role }, i): MemberRecord => {
    const names = { member: idAt(i), name: `m${i}`, clientUrl: `ws://m${i}:1`, peerUrl: `ws://m${i}:2` };
    const enrollment = { key: hasKey ? 'key' : null, endorsements: [], joinSecretHash: null, enrollByMs: 0 };
    return { ...names, ...enrollment, role, table: 'members', checksum: null };
  });
  const successor = idAt(cluster.findIndex(({ isSuccessor }) => isSuccessor));
  return {
    cluster: Object.assign(new ClusterRecord(), { nextMember: idAt(cluster.length) }),
    members: new Map(records.map((record) => [record.member, record])),
    level: new LevelRecord(),
    // The ID of the damaged member no longer matters, except that 0 means that there was no repair.
    repair: Object.assign(new RepairRecord(), { member: successor, successor }),
    tracker: new ChangeTracker(new RunningDigest()),
  };
}

function rowsOf(table: Table): Row[] {
  const repair = describeRepair(table);
  return [...table.members.values()].map(({ key, member, role }) => ({
    role,
    hasKey: key !== null,
    isSuccessor: repair?.isOpen === true && repair.successor === member,
  }));
}
