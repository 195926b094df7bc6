import { type Config, grantLease } from '@conclave/client';
import * as config from '@conclave/config';
import { secretConfig } from '@conclave/config/secrets';
import { anything } from '@conclave/config-server/testing/cluster.ts';
import { manage } from '@conclave/config-server/testing/documents.ts';
import { generateIdentity } from 'age-encryption';
import { closing, given, type Row, read, row, type Scene } from './row.ts';

const identity = await generateIdentity();
const changes = [{ name: 'd', text: '{"n":2}' }];

const create = ({ other }: Scene) => other.put('config/d', '{"n":1}');
const requireApproval = ({ other }: Scene) => manage(other, 'd', { approval: 'admin' });
const open = (scene: Scene) =>
  create(scene).then(() => scene.client.config('d', anything, { rollout: config.instance({ id: scene.id }) }));

const withDocument = given(create);
const withPolicy = given(requireApproval);
const withHistory = given((scene) => create(scene).then(() => config.setConfigs(scene.other, changes)));
const withLeasedDocument = given(async (scene) => {
  const { revision } = await create(scene);
  await scene.other.put('config/d', '{}', { lease: await grantLease(scene.other, { ttlMs: 300_000 }) });
  return revision;
});
const withProposal = given(async (scene) => {
  await requireApproval(scene);
  await config.setConfigs(scene.other, changes);
  return (await config.inspectConfig(scene.other, 'd')).revisions.release;
});

const writes = { effect: async ({ other }: Scene) => (await config.inspectConfig(other, 'd')).revisions };
const writesOnce = { ...writes, ifRepeated: 'NOT_FOUND' } as const;
const follows = {
  follow: ({ other }: Scene, handle: Config<unknown>) =>
    Promise.all([config.setConfigs(other, changes), read(handle.changes(), () => true)]),
};
let edits = 1;
const edit = (document: Record<string, unknown>): void => void (document['n'] = ++edits);

export const configRows: readonly Row[] = [
  withDocument('Client.config', ({ client }, options) => client.config('d', anything, options), follows),
  withDocument(
    'secretConfig',
    ({ client }, options) => secretConfig(client, 'd', anything, { identity, ...options }),
    follows,
  ),
  given((scene) => scene.keep(open(scene)))('Config.changes', ({ other }, options, handle) => {
    config.updateConfig(other, 'd', edit).catch(() => {});
    return read(handle.changes(options), () => true);
  }),
  ...closing('Config', open),

  withPolicy('inspectConfig', ({ client }, options) => config.inspectConfig(client, 'd', options)),
  withProposal('inspectRelease', ({ client }, options) => config.inspectRelease(client, 'd', options)),
  withHistory('diffConfig', ({ client }, options) => config.diffConfig(client, 'd', options)),
  withHistory('listConfigHistory', ({ client }, options) => config.listConfigHistory(client, 'd', options)),
  row('listInstances', ({ client }, options) => config.listInstances(client, 'd', options)),

  row('setConfigs', ({ client }, options) => config.setConfigs(client, changes, options), writes),
  withPolicy('setConfigs, as a proposal', ({ client }, options) => config.setConfigs(client, changes, options), {
    ...writes,
    ifRepeated: 'POLICY_VIOLATION',
  }),
  withDocument('updateConfig', ({ client }, options) => config.updateConfig(client, 'd', edit, options), writes),
  withDocument('updateConfig, without a change', ({ client }, options) =>
    config.updateConfig(client, 'd', () => {}, options),
  ),
  withDocument(
    'updatePolicy',
    ({ client }, options) => config.updatePolicy(client, 'd', () => ({ schema: true }), options),
    writes,
  ),
  withPolicy('deleteConfig', ({ client }, options) => config.deleteConfig(client, 'd', options), writes),
  withProposal(
    'approveRelease',
    ({ client }, options, ifRevision) => config.approveRelease(client, 'd', { ifRevision, ...options }),
    writes,
  ),
  withHistory('rollbackConfig', ({ client }, options) => config.rollbackConfig(client, 'd', options), writesOnce),
  withProposal(
    'rollbackConfig, of a release',
    ({ client }, options) => config.rollbackConfig(client, 'd', options),
    writesOnce,
  ),
  withLeasedDocument(
    'rollbackConfig, with a lease',
    ({ client }, options, to) => config.rollbackConfig(client, 'd', { to, ...options }),
    writes,
  ),
];
