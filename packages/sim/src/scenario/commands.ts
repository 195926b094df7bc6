import {
  type ConfigurationChange,
  configurationOf,
  defaultOptions,
  type Entry,
  EntryKind,
  type Index,
  type MemberId,
  type RaftOptions,
  type Term,
} from '@conclave/core';
import { createDiskImage } from '@conclave/core/testing/disk-image.ts';
import type { CommandLine } from './command-line.ts';
import { describeConfiguration, describeEntries, describeImage, describeProgress, describeStatus } from './describe.ts';
import { ScenarioMember } from './member.ts';
import type { MessageFilter, StreamEnd, World } from './world.ts';

const streamEnds: readonly StreamEnd[] = ['failed', 'unreported', 'lost'];

type Command = (world: World, line: CommandLine) => void;

/** The scenario commands, documented in packages/sim/scenarios/README.md. */
export const commands: Readonly<Record<string, Command>> = {
  'add-nodes': addNodes,
  campaign: (world, line) => world.member(line.member()).step({ type: 'campaign' }),
  propose,
  change,
  transfer: (world, line) => {
    const member = world.member(line.member());
    const to = line.value('to') ?? 'best';
    const target = to === 'best' ? to : (Number(to) as MemberId);
    member.step({ type: 'transferLeadership', id: world.name(`to ${to}`), to: target });
  },
  read: (world, line) => {
    const member = world.member(line.member());
    for (const name of line.words()) member.step({ type: 'readIndex', id: world.name(name) });
  },
  waiters: (world, line) =>
    world.member(line.member()).step({ type: 'waiters', present: line.word('on or off') === 'on' }),
  disconnected: (world, line) => world.member(line.member()).step({ type: 'peerDisconnected', member: line.member() }),
  unreachable: (world, line) => world.member(line.member()).step({ type: 'unreachable', member: line.member() }),

  stabilize: (world, line) => world.stabilize(line.members(world.ids)),
  deliver,
  drop: (world, line) => void world.take(parseFilter(line)),
  hold: (world, line) => void world.held.push(...world.take(parseFilter(line))),
  release: (world) => {
    world.inFlight.unshift(...world.held);
    world.held = [];
  },
  cut: (world, line) => {
    for (const link of line.words()) world.cuts.add(link);
  },
  isolate: (world, line) => {
    for (const id of line.members())
      for (const other of world.ids) {
        world.cuts.add(`${id}->${other}`);
        world.cuts.add(`${other}->${id}`);
      }
  },
  heal: (world) => world.cuts.clear(),

  persist: (world, line) => {
    const member = world.member(line.member());
    member.persist(line.number('count') ?? member.writes.length);
  },
  'persist-fail': (world, line) => {
    world.member(line.member()).step({ type: 'persistFailed', reason: line.words().join(' ') });
  },
  'stall-disk': (world, line) => {
    for (const id of line.members()) world.member(id).isDiskStalled = true;
  },
  'resume-disk': (world, line) => {
    for (const id of line.members()) world.member(id).isDiskStalled = false;
  },
  crash: (world, line) => {
    const survivingWrites = line.number('keep') ?? 0;
    for (const id of line.members()) {
      world.member(id).flush(survivingWrites);
      world.member(id).crash();
    }
  },
  restart: (world, line) => {
    for (const id of line.members()) world.member(id).start();
  },
  rewind: (world, line) => world.member(line.member()).rewind(line.number('writes') ?? 1),
  checkpoint: (world, line) => {
    for (const id of line.members()) world.member(id).checkpoint();
  },
  load: (world, line) => world.member(line.member()).completeOldestLoad(),
  stream: (world, line) => {
    const sender = world.member(line.member());
    world.stream(sender, streamEnds.find((end) => line.flag(end)) ?? 'sent');
  },

  advance: (world, line) => world.advance(milliseconds(line), () => {}),
  run: (world, line) => world.advance(milliseconds(line), () => world.stabilize(world.ids)),
  tick: (world, line) => world.member(line.member()).step({ type: 'tick' }),
  pause: (world, line) => {
    for (const id of line.members()) world.member(id).isPaused = true;
  },
  resume: (world, line) => {
    for (const id of line.members()) world.member(id).isPaused = false;
  },

  state: (world, line) => {
    for (const id of line.members(world.ids)) {
      const { node } = world.member(id);
      show(world, id, node === null ? 'down' : describeStatus(node.status()));
    }
  },
  log: (world, line) => {
    for (const id of line.members(world.ids)) {
      const { disk, node } = world.member(id);
      const entries = node?.state.log.slice(node.state.log.windowStart, Number.POSITIVE_INFINITY);
      show(world, id, describeEntries(entries ?? disk.entries));
    }
  },
  config: (world, line) => {
    for (const id of line.members(world.ids)) {
      const { node } = world.member(id);
      if (node !== null) show(world, id, describeConfiguration(node.state.configuration));
    }
  },
  progress: (world, line) => {
    const { id, node } = world.member(line.member());
    for (const peer of node === null ? [] : describeProgress(node.status())) show(world, id, peer);
  },
  disk: (world, line) => {
    for (const id of line.members(world.ids)) show(world, id, describeImage(world.member(id).disk));
  },
};

function show(world: World, id: MemberId, text: string): void {
  world.print('event', `${id}: ${text}`);
}

/** Starts members with identical disks. Raft options are written in kebab case, as in `max-append-bytes=100`. */
function addNodes(world: World, line: CommandLine): void {
  const ids = line.members();
  const voters = (line.list('voters') ?? ids) as MemberId[];
  const learners = (line.list('learners') ?? []) as MemberId[];
  const leaseReads = line.value('lease-reads') === 'on';
  const log = line.list('log') ?? [];
  const configuration = { ...configurationOf(voters), learners, leaseReads };
  const initialState = {
    entries: log.map((term, i) => createEntry(i + 1, term)),
    term: line.number('term') ?? log.at(-1) ?? 0,
    vote: line.number('vote'),
    commit: line.number('commit') ?? 0,
  };
  const options = parseOptions(line);
  for (const id of ids) {
    const member = new ScenarioMember({ ...options, id }, createDiskImage(configuration, initialState), world);
    world.members.set(id, member);
    member.start();
  }
}

function createEntry(index: number, term: number): Entry {
  const data = new TextEncoder().encode(`e${index}`);
  return { index: index as Index, term: term as Term, kind: EntryKind.Command, data };
}

function parseOptions(line: CommandLine): Omit<RaftOptions, 'id'> {
  const overrides = line.rest().map(([key, value]) => {
    const name = key.replaceAll(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());
    if (!Object.hasOwn(defaultOptions, name)) throw new Error(`${line.name} does not take ${key}`);
    return [name, Number(value)] as const;
  });
  return { ...defaultOptions, ...Object.fromEntries(overrides) };
}

/** Proposes one entry per word, as a single batch. `bytes=` pads each entry. */
function propose(world: World, line: CommandLine): void {
  const member = world.member(line.member());
  const bytes = line.number('bytes') ?? 0;
  const encoder = new TextEncoder();
  const proposals = line
    .words()
    .map((text) => ({ id: world.name(text), data: encoder.encode(text.padEnd(bytes, '.')) }));
  member.step({ type: 'propose', proposals });
}

function change(world: World, line: CommandLine): void {
  const member = world.member(line.member());
  const lists = { addLearners: 'add', promote: 'promote', demote: 'demote', remove: 'remove' } as const;
  const named = Object.entries(lists).flatMap(([part, key]) => {
    const members = line.list(key);
    return members === null ? [] : [[part, members, `${key} ${members.join(',')}`] as const];
  });
  const leases = line.value('lease-reads');
  const request: ConfigurationChange = {
    ...Object.fromEntries(named.map(([part, members]) => [part, members])),
    ...(leases === null ? {} : { leaseReads: leases === 'on' }),
  };
  const name = [...named.map(([, , text]) => text), ...(leases === null ? [] : [`lease-reads ${leases}`])].join(' ');
  member.step({
    type: 'changeConfiguration',
    id: world.name(`(${name})`),
    change: request,
    context: new Uint8Array(0),
  });
}

/**
 * Delivers the matching messages. `keep` leaves a duplicate in flight. `entries=` shortens appends, as if the leader
 * had sent smaller batches.
 */
function deliver(world: World, line: CommandLine): void {
  const keep = line.flag('keep');
  const entries = line.number('entries') ?? Number.POSITIVE_INFINITY;
  const messages = world.take(parseFilter(line));
  if (messages.length === 0) world.print('event', 'nothing to deliver');
  if (keep) world.inFlight.push(...messages);
  for (const message of messages)
    world.deliver(message.type === 'append' ? { ...message, entries: message.entries.slice(0, entries) } : message);
}

function parseFilter(line: CommandLine): MessageFilter {
  const from = line.number('from') as MemberId | null;
  const type = line.value('type');
  const count = line.number('count') ?? Number.POSITIVE_INFINITY;
  const [to = null] = line.members();
  return { from, to, type, count };
}

function milliseconds(line: CommandLine): number {
  return Number(line.word('milliseconds'));
}
