import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Client } from '@conclave/client';
import { clusterHealth } from '@conclave/client/internal';
import { rollbackConfig, setConfigs, updatePolicy } from '@conclave/config';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { WebhookReceiver } from '@conclave/harness/processes/webhook-receiver';

const events = ['release.proposed', 'release.rolled-back'] as const;

/** No instance follows the document, so its releases stay open. */
async function manage(client: Client): Promise<void> {
  const rollout = { steps: ['100%'], bakeMs: 1_000, maxFailedPercent: 0 };
  await updatePolicy(client, 'limits', () => ({ rollout }), { initialText: '1' });
}

async function propose(client: Client, reason: string): Promise<void> {
  await setConfigs(client, [{ name: 'limits', text: '2' }], { reason, timeoutMs: waitTimeoutMs });
}

test('killing the leader before, during and after a delivery loses no event', async () => {
  await using receiver = await WebhookReceiver.start({ events });
  await using cluster = await ProcessCluster.start({ env: receiver.environment });
  await using client = await cluster.connect();
  await manage(client);
  const accepted = new Map<string, unknown>();
  const replace = async (leader: number): Promise<void> => {
    await cluster.kill(leader);
    await cluster.leader(leader);
    cluster.run(leader);
    await cluster.ready(leader);
  };
  const moments = ['before the request', 'before the response', 'after the response'];
  for (const moment of moments) {
    const leader = await cluster.leader();
    let replacing = null as Promise<void> | null;
    receiver.respond = (response, { data, id, type }) => {
      const kills = replacing === null && data['reason'] === moment;
      if (!kills || moment !== 'before the response') {
        accepted.set(id, [data['reason'], type]);
        response.end();
      }
      if (kills) replacing = replace(leader);
    };
    await propose(client, moment);
    if (moment === 'before the request') replacing ??= replace(leader);
    await waitFor(
      () => replacing !== null,
      waitTimeoutMs,
      () => cluster.output(),
    );
    await replacing;
    await rollbackConfig(client, 'limits', { timeoutMs: waitTimeoutMs });
    await receiver.next('release.rolled-back');
  }
  assert.deepEqual(
    [...accepted.values()],
    moments.flatMap((moment) => events.map((type) => [moment, type])),
  );
});

test('receivers that hang, redirect or fail raise an alarm, and delay neither writes nor another webhook', async () => {
  await using healthy = await WebhookReceiver.start({ name: 'healthy', events });
  await using hanging = await WebhookReceiver.start({ name: 'hanging', events });
  await using redirecting = await WebhookReceiver.start({ name: 'redirecting', events });
  await using failing = await WebhookReceiver.start({ name: 'failing', events });
  const broken = [hanging, redirecting, failing];
  let hasGivenUp = false;
  hanging.respond = (response) => response.on('close', () => (hasGivenUp = true));
  // A receiver fails the test if a request goes to another path.
  redirecting.respond = (response) => response.writeHead(307, { location: '/elsewhere' }).end();
  failing.respond = (response) => response.writeHead(500).end(failing.url);
  const webhooks = [...broken, healthy].map(({ environment }) => environment.CONCLAVE_WEBHOOKS).join(' ');
  const env = { CONCLAVE_WEBHOOKS: webhooks, CONCLAVE_DASHBOARD_URL: 'https://ops.example/conclave/' };
  await using cluster = await ProcessCluster.start({ members: 1, env, logLevel: 'info' });
  await using client = await cluster.connect();
  const exports = async (line: RegExp): Promise<void> => {
    let page = '';
    const scrape = async (): Promise<string> =>
      (await fetch(`${cluster.endpoint(1).replace('ws', 'http')}/metrics`)).text();
    await waitFor(
      async () => line.test((page = await scrape())),
      waitTimeoutMs,
      () => `${line} in ${page}`,
      200,
    );
  };
  const alarm = async (): Promise<string> =>
    (await clusterHealth(client)).alarms.find(({ kind }) => kind === 'webhookFailing')?.detail ?? '';

  await manage(client);
  await propose(client, 'größer ☃');
  const { data, text } = await healthy.next('release.proposed');
  assert.equal(data.url, 'https://ops.example/conclave/#/config?key=config%2Flimits&show=release');
  assert.match(text, /^\[test\] test proposed a change to config\/limits \(“größer ☃”\)\. </);
  await hanging.next('release.proposed');
  await exports(/^conclave_releases\{state="rolling"\} 1$/m);
  await exports(/^conclave_release_oldest_open_seconds (?!0$)/m);
  await rollbackConfig(client, 'limits');
  await healthy.next('release.rolled-back');

  await waitFor(
    async () => (await alarm()).includes('hanging'),
    waitTimeoutMs,
    () => cluster.output(),
    100,
  );
  assert.equal(hasGivenUp, true);
  assert.equal(
    await alarm(),
    'hanging: no response within 10000 ms; redirecting: HTTP status 307 (redirects are not followed); ' +
      'failing: HTTP status 500',
  );
  for (const receiver of broken) receiver.respond = (response) => response.end();
  for (const receiver of broken) await receiver.next('release.rolled-back');
  await waitFor(
    async () => (await alarm()) === '',
    waitTimeoutMs,
    () => cluster.output(),
    100,
  );

  await exports(/^conclave_releases\{state="rolling"\} 0$/m);
  await exports(/^conclave_releases_ended_total\{result="rolled-back"\} 1$/m);
  await exports(/^conclave_webhook_deliveries_total\{webhook="failing",result="delivered"\} 2$/m);
  for (const { path } of broken) assert.equal(cluster.output().includes(path), false);
  const history = await runConclave(['config', 'history', 'limits'], { env: cluster.environment });
  assert.match(history.stdout, /test +größer ☃; \w.* by test +\(not released\) 2$/m);
});

test('webhook test signs its event, finds files next to the configuration, and says why it failed', async () => {
  await using receiver = await WebhookReceiver.start();
  using directory = temporaryDirectory();
  const config = join(directory.path, 'conclave.json');
  writeFileSync(join(directory.path, 'url'), receiver.url);
  // During a rotation, the receiver knows only one of the secrets.
  writeFileSync(join(directory.path, 'secret'), `whsec_${'A'.repeat(32)}\n${receiver.secret}\n`);
  writeFileSync(config, JSON.stringify({ webhooks: [{ name: 'slack', urlFile: 'url', secretFile: 'secret' }] }));
  const run = async (name: string): Promise<unknown[]> => {
    const { code, stderr, stdout } = await runConclave(['webhook', 'test', name, '--config', config]);
    return [code, stdout || stderr.split('\n')[0]];
  };
  assert.deepEqual(await run('slack'), [0, 'slack accepted the test event with HTTP status 200']);
  await receiver.next('webhook.test');
  receiver.respond = (response) => response.writeHead(404).end('no_service');
  assert.deepEqual(await run('slack'), [1, 'conclave webhook: slack: HTTP status 404 (no_service)']);
  assert.match(String(await run('teams')), /must be a configured webhook \(slack\), got "teams"/);
});

test('an HTTPS receiver needs a trusted certificate, and a proxy cannot answer for it', async (context) => {
  using directory = temporaryDirectory();
  const path = (name: string): string => join(directory.path, name);
  await runConclave(['cert', 'create', directory.path, 'hooks.example']);
  const [cert, key] = ['crt', 'key'].map((extension) => readFileSync(path(`hooks.example.${extension}`)));
  const receiver = createSecureServer({ cert, key }, (_request, response) => response.end());
  const proxy = createServer();
  const [receiverPort, proxyPort] = await Promise.all(
    [receiver, proxy].map(async (server) => {
      context.after(() => server.close());
      await once(server.listen(0, '127.0.0.1'), 'listening');
      return (server.address() as AddressInfo).port;
    }),
  );
  let status = 200;
  proxy.on('connect', (_request, socket) => {
    socket.on('error', () => {}).write(`HTTP/1.1 ${status} Whatever\r\n\r\n`);
    if (status !== 200) socket.end();
    else socket.pipe(connect(receiverPort ?? 0, '127.0.0.1').on('error', () => {})).pipe(socket);
  });
  writeFileSync(path('url'), 'https://hooks.example/t0ken');
  const run = async (trust: Record<string, string>): Promise<string> => {
    const env = { ...trust, https_proxy: `http://127.0.0.1:${proxyPort}`, no_proxy: 'other.example' };
    const webhook = JSON.stringify({ name: 'slack', urlFile: path('url') });
    const { stderr, stdout } = await runConclave(['webhook', 'test', 'slack', '--webhook', webhook], { env });
    return stdout + stderr;
  };
  const trusted = { NODE_EXTRA_CA_CERTS: path('ca.crt') };
  assert.match(await run(trusted), /accepted the test event/);
  assert.match(await run({}), /the request failed: SELF_SIGNED_CERT_IN_CHAIN, through the proxy/);
  status = 204;
  assert.match(await run(trusted), /sent HTTP status 204 instead of a tunnel/);
});

test('documents that are expensive to compare stop neither the leader nor its events', async () => {
  await using receiver = await WebhookReceiver.start({ events: ['policy.changed'] });
  await using cluster = await ProcessCluster.start({
    members: 1,
    env: { ...receiver.environment, NODE_OPTIONS: '--max-old-space-size=256' },
  });
  await using client = await cluster.connect();
  const force = async (value: unknown): Promise<string> => {
    const then = [
      { put: 'config/limits', value: JSON.stringify(value) },
      { put: 'conclave/policy/config/limits', value: '{}' },
    ];
    await client.txn({ then }, { timeoutMs: waitTimeoutMs });
    return (await receiver.next('policy.changed')).text;
  };
  const [name, items] = ['x'.repeat(250), Array.from({ length: 125_000 }, () => 0)];
  await force({ [name]: items });
  await force({ [name]: items.map(() => 1) });
  await force({ max: 1 });
  assert.match(await force({ max: 2 }), /Changes: \/max changed\./);
});
