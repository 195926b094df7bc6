// A future release, as a patch to the current sources. It adds a level with a command, a record field and a peer
// message, by the rules of docs/internals/levels.md, and a version of the client protocol with additions that it
// sends to older clients too.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { protocolVersion, supportedLevels } from '@conclave/protocol';
import { bundleCommand } from '@conclave/tooling/bundled-command';
import { root } from '@conclave/tooling/workspace';

export const nextLevel: number = supportedLevels.maxLevel + 1;
export const nextVersion = '99.0.0';

/** A file below `packages/`, a pattern that it contains, and the replacement. `$&` stands for the match. */
type Edit = readonly [file: string, find: string | RegExp, replacement: string];

const versions: readonly Edit[] = [
  ['protocol/src/level.ts', /maxLevel: \d+/, `maxLevel: ${nextLevel}`],
  ['storage/src/directory/layout.ts', /const maxLevel = \d+/, `const maxLevel = ${nextLevel}`],
  ['protocol/src/protocol-version.ts', /const protocolVersion = \d+/, `const protocolVersion = ${protocolVersion + 1}`],
];

/** Leases have a label. From the new level on, it starts as `new`. */
const recordField: readonly Edit[] = [
  ['state-machine/src/sessions/lease.ts', '  owner: string | null;', '$& label: string | null;'],
  ['state-machine/src/sessions/lease.ts', 'this.id = lease.id;', '$& this.label = lease.label;'],
  ['state-machine/src/sessions/tables.ts', /(nullable\(session\),)\s+}\)/, "$1 label: nullable(text) }, ['label'])"],
  [
    'state-machine/src/sessions/operations.ts',
    'new Lease({',
    `$& label: state.level.current >= ${nextLevel} ? 'new' : null,`,
  ],
];

/** `conclave label LEASE TEXT` changes a label, and prints the previous one. */
const command: readonly Edit[] = [
  ['protocol/src/level.ts', /mutationLevels: .* = {/, `$& leaseLabel: ${nextLevel},`],
  [
    'protocol/src/operations/leases.ts',
    /$/,
    `import { shortString as label } from '../fields.ts';
    export const LeaseLabel = variant('leaseLabel', 31, { lease: LeaseId, label });
    export const LeaseLabelResult = variant('leaseLabel', 31, { previous: nullable(label) });`,
  ],
  ['protocol/src/operations/operation.ts', 'const clientMutations = [', '$& leases.LeaseLabel,'],
  ['protocol/src/operations/operation.ts', 'const results = [', '$& leases.LeaseLabelResult,'],
  ['protocol/src/access/required-permissions.ts', 'clusterLevel: admin,', '$& leaseLabel: admin,'],
  [
    'state-machine/src/apply.ts',
    "case 'leaseGrant':",
    `case 'leaseLabel': {
      const lease = state.leases.get(operation.lease);
      if (lease === undefined) throw new ProtocolError('NOT_FOUND', 'there is no such lease');
      const previous = lease.label;
      lease.label = operation.label;
      state.tracker.markDirty(lease);
      return { type: 'leaseLabel', previous };
    }
    $&`,
  ],
  ['cli/src/commands.ts', '  upgrade: ', "label: async () => (await import('./commands/upgrade.ts')).label, $&"],
  [
    'cli/src/commands/upgrade.ts',
    /$/,
    `import { perform } from '@conclave/client/internal';
    export const label = command({
      summary: 'Change the label of a lease.',
      arguments: ['LEASE', 'TEXT'],
      flags: clientFlags,
      run: async (flags, lease, label) =>
        withClient(flags, async ({ client }) => {
          const { previous } = await perform(client, { type: 'leaseLabel', lease: Number(lease), label });
          console.log(previous ?? 'none');
        }),
    });`,
  ],
];

/** Each report is followed by a greeting, which the receiver logs. */
const peerMessage: readonly Edit[] = [
  ['member/src/peers/messages.ts', 'export const packedMessages = {', '$& greeting: {},'],
  ['member/src/peers/messages.ts', /messageLevels: .* = {/, `$& greeting: ${nextLevel},`],
  [
    'member/src/replication/member-reports.ts',
    'this.#peers = peers;',
    "$& peers.messenger.on('greeting', (peer) => context.log.info({ peer }, 'received a greeting'));",
  ],
  [
    'member/src/replication/member-reports.ts',
    'this.#peers.broadcast(report);',
    "$& this.#peers.broadcast({ type: 'greeting' });",
  ],
];

/** Members raise an alarm, and send a field, a message, an event and an error code, that no earlier release knows. */
const additionsForClients: readonly Edit[] = [
  ['protocol/src/stats.ts', 'export const alarmSeverities = {', "$& sunspots: 'note',"],
  ['member/src/stats/alarm-monitor.ts', "this.#set('diskSlow'", "this.#set('sunspots', id, 'many'); $&"],
  ['protocol/src/messages/connection.ts', '}).withAdded(1)', 'motto: nullable(string(9)) }).withAdded(2)'],
  ['member/src/gateway/connection.ts', "type: 'welcome',", "$& motto: 'onward',"],
  ['protocol/src/messages/connection.ts', /$/, "export const Tip = variant('tip', 127, { text: string(9) });"],
  ['protocol/src/messages/message.ts', 'connection.Welcome,', '$& connection.Tip,'],
  ['member/src/gateway/connection.ts', 'for (const notice of', "this.outbox.add({ type: 'tip', text: 'upgrade' }); $&"],
  ['protocol/src/messages/watches.ts', "variant('put', 1,", "variant('hint', 3, {}), $&"],
  [
    'protocol/src/codec.ts',
    'encode(RevisionEvents, events,',
    "encode(RevisionEvents, { ...events, events: [{ type: 'hint' }, ...events.events] },",
  ],
  ['formats/src/errors.ts', 'export const errorCodes = {', '$& RETIRED: { number: 99, retryable: false },'],
  ['member/src/stats/inspections.ts', "new ProtocolError('NOT_FOUND'", "new ProtocolError('RETIRED'"],
];

/** Bundles the future release like a real one, and returns the path of its `conclave` command. */
export async function buildNextRelease(): Promise<string> {
  const sources = new Map<string, string>();
  const edits = [...versions, ...recordField, ...command, ...peerMessage, ...additionsForClients];
  for (const [file, find, replacement] of edits) {
    const path = join(root, 'packages', file);
    const source = sources.get(path) ?? readFileSync(path, 'utf8');
    const patched = source.replace(find, replacement);
    assert.ok(patched !== source, `${file} no longer contains ${find}: update the patch`);
    sources.set(path, patched);
  }
  return bundleCommand(root, { version: nextVersion, sources });
}
