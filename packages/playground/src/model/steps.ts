import { type DemoApplication, ttlMs } from './application.ts';
import { type DemoCluster, links, type MemberPair } from './cluster.ts';
import type { Control } from './control.ts';
import { sessionExpired } from './wording.ts';

export interface Step {
  readonly title: string;
  /** Says what to try and what to watch for. */
  readonly prompt: string;
  /** Starts the step. The first step has none, because it starts by itself. */
  readonly control?: (cluster: DemoCluster) => Control;
  /** Whether the step only waits for a timeout, which the player then fast-forwards. */
  readonly isWaiting?: (cluster: DemoCluster) => boolean;
  readonly isDone: (cluster: DemoCluster) => boolean;
  /** Explains what has just happened. */
  readonly outcome: (cluster: DemoCluster) => string;
}

const alice = ({ applications }: DemoCluster): DemoApplication => applications[0] as DemoApplication;
const bob = ({ applications }: DemoCluster): DemoApplication => applications[1] as DemoApplication;
const isInLog = ({ leader }: DemoCluster, text: string): boolean => leader?.log.some((e) => e.text === text) === true;

/** Returns whether every running member follows the leader and knows that its whole log is committed. */
function isSettled({ leader, members }: DemoCluster): boolean {
  const running = members.filter(({ role }) => role !== 'down');
  return running.every((member) => member.leader === leader?.id && member.commit === leader.log.at(-1)?.index);
}

export const steps: readonly Step[] = [
  {
    title: 'Elect a leader',
    prompt:
      'Three members have just started, and none of them leads. Each ring is an election timer of random length. ' +
      'The member whose timer runs out first asks the others for their votes.',
    isDone: isSettled,
    outcome: ({ leader }) =>
      `Member ${leader?.id} got a majority of the votes and leads term ${leader?.term}. Its heartbeats keep ` +
      'refilling the other timers, so nobody starts another election.',
  },
  {
    title: 'Take a lock',
    prompt:
      'Alice is a client. She opens a session and asks for a lock. Watch each request become a log entry, which is ' +
      'committed once two of the three members have it.',
    control: (cluster) => alice(cluster).lock,
    isDone: (cluster) => alice(cluster).state === 'holding',
    outcome: (cluster) =>
      `Alice holds the lock with fence ${alice(cluster).guard?.fence}. Every later holder will get a larger fence. ` +
      'She keeps the lock for as long as she renews her session.',
  },
  {
    title: 'Kill the leader',
    prompt: 'Without heartbeats, the timers of the two followers run out. Two of three are still a majority.',
    control: (cluster) => cluster.power(cluster.leader?.id ?? 1),
    isDone: (cluster) => cluster.members.some(({ role }) => role === 'down') && isSettled(cluster),
    outcome: ({ leader }) =>
      `Member ${leader?.id} leads term ${leader?.term}, and Alice still holds her lock. Only a member that has every ` +
      'committed entry can win an election, so nothing was lost.',
  },
  {
    title: 'Join the queue',
    prompt: 'Bob wants the same lock. One member is still down, so watch which logs get his entries.',
    control: (cluster) => bob(cluster).lock,
    isDone: (cluster) => isInLog(cluster, 'Bob: lock') && isSettled(cluster),
    outcome: () => 'Two members were enough to commit the request. Bob now waits in line behind Alice.',
  },
  {
    title: 'Restart the member',
    prompt: 'The old leader starts from its disk, with an old term and a log that is too short.',
    control: (cluster) => cluster.power(cluster.members.find(({ role }) => role === 'down')?.id ?? 1),
    isDone: (cluster) => cluster.members.every(({ role }) => role !== 'down') && isSettled(cluster),
    outcome: () => 'The old leader now follows the new one, which sent it the entries that it had missed.',
  },
  {
    title: 'Cut a link',
    prompt: 'One follower will stop hearing the leader, but can still reach the other follower. Can it take over?',
    control: (cluster) => cluster.link(links.find((link) => link.includes(cluster.leader?.id ?? 1)) as MemberPair),
    isDone: ({ flights, members }) =>
      members.some(({ role }) => role === 'pre-candidate') && flights.every(({ kind }) => kind !== 'election'),
    outcome: ({ leader }) =>
      'The follower asked for a pre-vote. The other one still hears the leader and ignored it, so there was no ' +
      `election and the term is still ${leader?.term}.`,
  },
  {
    title: 'Repair the link',
    prompt: 'The follower keeps asking until it hears from a leader.',
    control: (cluster) => cluster.link(links.find((link) => cluster.isCut(link)) as MemberPair),
    isDone: isSettled,
    outcome: () => 'One heartbeat brought the follower back. The cluster was available the whole time.',
  },
  {
    title: 'Pause the holder',
    prompt:
      'Alice has checked that she holds the lock and is about to write. Freeze her right there, as a long garbage ' +
      `collection would. Her session lasts ${ttlMs / 1_000} seconds without a renewal.`,
    control: (cluster) => alice(cluster).pause,
    isWaiting: (cluster) => !isInLog(cluster, sessionExpired),
    isDone: (cluster) => bob(cluster).state === 'holding',
    outcome: (cluster) =>
      `Alice’s session expired, and Bob got the lock with fence ${bob(cluster).guard?.fence}. Alice has noticed ` +
      'nothing. Both now believe that they hold the lock, and no lock service can prevent that.',
  },
  {
    title: 'Write too late',
    prompt: 'Alice continues where she stopped and sends her write. It carries her old fence.',
    control: (cluster) => alice(cluster).pause,
    isDone: (cluster) => alice(cluster).lastWrite === 'rejected',
    outcome: (cluster) =>
      `The cluster rejected Alice’s write. Its entry requires fence ${alice(cluster).guard?.fence}, but the ` +
      `lock is at fence ${bob(cluster).guard?.fence}, so it changed nothing. Without the fence, she could have ` +
      'overwritten Bob’s work.',
  },
];
