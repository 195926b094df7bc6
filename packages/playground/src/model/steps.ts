import { type DemoApplication, ttlMs } from './application.ts';
import type { DemoCluster, MemberState } from './cluster.ts';
import type { Control } from './control.ts';
import { sessionExpired } from './wording.ts';

export type Condition = (cluster: DemoCluster) => boolean;

/** One click, and the time until it has taken effect. */
interface Action {
  readonly control: (cluster: DemoCluster) => Control;
  readonly isDone: Condition;
}

/** What the guide says. */
export interface Narration {
  readonly title: string;
  readonly text: string;
}

export interface Step {
  /** Explains the situation and leads to the action. It must stay true however long the visitor reads it. */
  readonly narration: (cluster: DemoCluster) => Narration;
  /** Leads to the next step. The last step has none. */
  readonly action?: Action & {
    /** Says what to watch for. */
    readonly narration: Narration;
    /** Whether the action only waits for a timeout, which the player then fast-forwards. */
    readonly isWaiting?: Condition;
  };
}

const alice = ({ applications }: DemoCluster): DemoApplication => applications[0] as DemoApplication;
const bob = ({ applications }: DemoCluster): DemoApplication => applications[1] as DemoApplication;
const isInLog = ({ leader }: DemoCluster, text: string): boolean => leader?.log.some((e) => e.text === text) === true;

/** Returns the control that kills or restarts the first member with this role. */
function power(cluster: DemoCluster, role: MemberState['role']): Control {
  return cluster.power(cluster.members.find((member) => member.role === role)?.id ?? 1);
}

/** Returns whether exactly `count` members run, follow the leader, and know that its whole log is committed. */
function isSettled({ leader, members }: DemoCluster, count: number): boolean {
  const running = members.filter(({ role }) => role !== 'down');
  return (
    running.length === count &&
    running.every((member) => member.leader === leader?.id && member.commit === leader.log.at(-1)?.index)
  );
}

/** Happens before the visitor sees the cluster. */
export const prologue: readonly Action[] = [
  { control: (cluster) => alice(cluster).lock, isDone: (cluster) => alice(cluster).state === 'holding' },
  {
    control: (cluster) => bob(cluster).lock,
    isDone: (cluster) => isInLog(cluster, 'Bob: lock') && isSettled(cluster, 3),
  },
];

export const steps: readonly Step[] = [
  {
    narration: () => ({
      title: 'Try to break the lock',
      text: 'Alice holds it, and Bob waits. Pause Alice just before she writes, as a long garbage collection would.',
    }),
    action: {
      control: (cluster) => alice(cluster).pause,
      narration: {
        title: 'Alice is paused',
        text: `She cannot renew her session, so it expires within ${ttlMs / 1_000} seconds. Bob is next in line.`,
      },
      isWaiting: (cluster) => !isInLog(cluster, sessionExpired),
      isDone: (cluster) => bob(cluster).state === 'holding',
    },
  },
  {
    narration: (cluster) => ({
      title: 'Both think that they hold the lock',
      text: `Bob got it with fence ${bob(cluster).guard?.fence}, but Alice has noticed nothing. Let her finish her write.`,
    }),
    action: {
      control: (cluster) => alice(cluster).pause,
      narration: { title: 'Alice writes too late', text: 'She continues where she stopped, with her old fence.' },
      isDone: (cluster) => alice(cluster).lastWrite === 'rejected',
    },
  },
  {
    narration: (cluster) => ({
      title: 'The late write was rejected',
      text:
        `Its guard named fence ${alice(cluster).guard?.fence}, and the lock is at fence ` +
        `${bob(cluster).guard?.fence}. Bob’s work is safe. Now attack the cluster: kill its leader.`,
    }),
    action: {
      control: (cluster) => power(cluster, 'leader'),
      narration: {
        title: 'The heartbeats have stopped',
        text: 'Each ring is an election timer. The member whose timer runs out first asks for votes.',
      },
      isDone: (cluster) => isSettled(cluster, 2),
    },
  },
  {
    narration: ({ leader }) => ({
      title: `Member ${leader?.id} leads, and Bob keeps the lock`,
      text: 'Two of three members are a majority, so nothing was lost. What if another one fails?',
    }),
    action: {
      control: (cluster) => power(cluster, 'follower'),
      narration: { title: 'The leader is alone', text: 'Nobody answers its heartbeats, so it will step down.' },
      isDone: ({ leader }) => leader === undefined,
    },
  },
  {
    narration: () => ({
      title: 'Without a majority, nothing commits',
      text: 'The last member cannot tell whether the others are dead or only cut off. It waits rather than guess.',
    }),
    action: {
      control: (cluster) => power(cluster, 'down'),
      narration: { title: 'A member starts from its disk', text: 'Together, the two can elect a leader again.' },
      isDone: (cluster) => isSettled(cluster, 2),
    },
  },
  {
    narration: () => ({
      title: 'The cluster is back',
      text: 'It still has every committed write. Now try your own failures: cut links, or kill all three members.',
    }),
  },
];

export const freePlay: Narration = {
  title: 'Free play',
  text: 'Break whatever you like. For example, cut both links of the leader, and watch the others elect a new one.',
};

export const noMajority: Narration = {
  title: 'There is no majority',
  text: 'No two members can reach each other, so nothing commits. A holder loses the lock when its TTL runs out.',
};
