import { createToken, listAuditEntries, revokeToken, setRole } from '@conclave/client/admin';
import { addPrincipal } from '../../harness/production-cluster.ts';
import { command, listOf, page, type Scenario, times } from '../scenario.ts';

const principals: Scenario = {
  size: 90,
  unit: 'principals with a role and a token',
  isEnforced: true,
  prepare: async ({ client, size }) =>
    times(size, async (i) => addPrincipal(client, `app${i}`, [`keys read,write app${i}/`, `locks hold app${i}/`])),
  cases: [
    {
      name: 'sdk create and revoke a token',
      work: 1,
      run: async ({ client }) => revokeToken(client, (await createToken(client, 'app0')).id),
    },
    {
      name: 'sdk change a role',
      work: 1,
      run: async (stage) => setRole(stage.client, 'app1', [`keys read ${stage.freshName()}/`]),
    },
    {
      name: 'sdk connect and put without admin',
      work: 1,
      script: async (stage, measure) => {
        const { id, token } = await createToken(stage.client, 'app2');
        await measure(async () => {
          await using client = await stage.connect({ credentials: token });
          await client.put('app2/a', 'v');
        }, 10);
        await revokeToken(stage.client, id);
      },
    },
    {
      name: 'sdk put with a grant for one principal in 10',
      work: 1,
      script: async (stage, measure) => {
        const grants = listOf(stage.size / 10, (i) => `keys read,write app${i}/`);
        await using client = await stage.connect({ credentials: await addPrincipal(stage.client, 'wide', grants) });
        await measure(async () => client.put('app3/a', 'v'), 50);
      },
    },
    { name: 'http get with a token', work: 1, run: async (stage) => stage.http('GET', 'keys?prefix=app2/') },
    { name: 'etcd get with a token', work: 1, run: async ({ etcd }) => etcd.get('app2/a').exec() },
    { name: 'sdk last 20 audit entries', work: 1, run: async ({ client }) => listAuditEntries(client, { limit: 20 }) },
    command('audit list', 1),
    command('principal list', 10),
    command('token list', 10),
    command('quota list', 10),
    command('auth status', 1),
    page('access', 10),
  ],
};

export const access: readonly Scenario[] = [principals];
