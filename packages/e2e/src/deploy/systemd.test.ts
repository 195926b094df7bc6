// Follows the operator's guides in order, on machines with real systemd and sshd. Each step runs in a new shell.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { programPath, requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { chromium } from 'playwright-core';
import { shellBlocks } from '../operations/shell-blocks.ts';
import { Billing } from './billing.ts';
import { bootMachines, Machine } from './machines.ts';
import { PackageRegistry } from './package-registry.ts';
import { Sandbox, sandboxFacilities } from './sandbox.ts';

const dashboard = 'https://10.0.0.1:7400/';
const configuration = '/etc/conclave/conclave.json';
const data = '/var/lib/conclave/member';
const webhookReceiver = `
  http.createServer(async (request, response) => {
    console.log((await request.toArray()).join(''));
    response.end();
  }).listen(8080)`;
const [loadVariables = ''] = shellBlocks('disaster.md');
const [fetchBackup = '', restoreBackup = '', startRestored = ''] = shellBlocks('disaster.md', 'Restore a backup');
const exportDirectory = shellBlocks('disaster.md', 'Recover from a lost majority');
const choose = (incarnation: number): string => `CHOICES='--incarnation ${incarnation} --keep-tokens'`;

test('the guides lead from empty servers through failures, an upgrade, a replacement and two restores', {
  skip: requires(...sandboxFacilities, 'systemd-nspawn', 'ssh', 'iptables', 'chromium'),
}, async (context) => {
  await using registry = new PackageRegistry();
  await using sandbox = await Sandbox.start();
  const machine = (host: number): Machine => new Machine(sandbox, `10.0.0.${host}`);
  const [first, second, third, spare, workstation] = [machine(1), machine(2), machine(3), machine(4), machine(100)];
  const founders = [first, second, third];
  await bootMachines(sandbox, [...founders, spare, workstation], await registry.listen());

  const operate = async (...script: readonly string[]): Promise<string> => workstation.run(loadVariables, ...script);
  const waitForHealth = async (): Promise<string> => operate('conclave check --wait --timeout 2m');
  const setLimit = async (limit: number): Promise<string> =>
    operate(`conclave put payments/config/limits '{"limit":${limit}}'`);
  /** Each step builds on the one before it, so a failure ends the test. */
  let hasFailed = false;
  const step = async (name: string, run: () => Promise<void>): Promise<void> => {
    if (hasFailed) return;
    await context.test(name, async () =>
      run().catch(async (cause: unknown) => {
        hasFailed = true;
        const journals = [...founders, spare].map(async (server) => server.paste('journalctl -n 30 -u "conclave*"'));
        throw new Error(`${String(cause)}\n\n${(await Promise.all(journals)).join('\n\n')}`, { cause });
      }),
    );
  };

  await step('production.md leads to a signed-in dashboard', async () => {
    // The last block renews the certificates.
    const lines = (await workstation.run(...shellBlocks('production.md').slice(0, -1))).split('\n');
    const expected = ['denied with exit code 7', 'conclave_has_leader 1', 'billing holds the lock', dashboard];
    for (const line of expected) assert.ok(lines.includes(line), `missing "${line}" in:\n${lines.join('\n')}`);
    assert.equal(
      await first.run('cd /etc/conclave', 'stat --format "%n %U:%G %a" . *'),
      [
        '. root:conclave 750',
        ...['10.0.0.1.crt', '10.0.0.1.key', 'conclave.json'].map((name) => `${name} root:conclave 640`),
      ].join('\n'),
    );
    await signIn(sandbox, await operate('cat dashboard.token'));
    await setLimit(1);
  });
  const billing = new Billing(workstation, loadVariables);

  await step('the units are valid, and the member is confined', async () => {
    assert.equal(await first.paste('systemd-analyze verify /etc/systemd/system/conclave*'), '');
    // The threshold is an exposure of 2.0, on a scale from 0 (best) to 10.
    await first.run('systemd-analyze security --threshold=20 conclave');
    const process = `/proc/${await property(first, 'MainPID')}`;
    assert.match(await first.run(`cat ${process}/status`), /^CapEff:\s0+$.*^NoNewPrivs:\s1$.*^Seccomp:\s2$/ms);
    assert.match(await first.run(`cat ${process}/mounts`), /^\S+ \/ \S+ ro,/m);
  });

  await step('a second installation changes no setting, and leaves the member running', async () => {
    const observe = async (): Promise<string[]> => [
      // It writes the paths that it keeps as absolute ones.
      await first.run(`sed 's|"/etc/conclave/|"|' ${configuration}`),
      await first.run('sha256sum /etc/conclave/10.* /etc/systemd/system/conclave*'),
      await property(first, 'MainPID'),
    ];
    const before = await observe();
    await first.run('conclave service install --host 10.0.0.1 --cluster production 10.0.0.1 10.0.0.2 10.0.0.3');
    assert.deepEqual(await observe(), before);
  });

  await step('a reload serves the renewed certificate without a restart', async () => {
    await billing.waitFor({ limit: 1, restores: 0 });
    const pid = await property(first, 'MainPID');
    await workstation.run(...shellBlocks('production.md', 'Renew the certificates'));
    await operate(
      'renewed=$(openssl x509 -in certs/$S1.crt)',
      'until [ "$(openssl s_client -connect $S1:7400 </dev/null | openssl x509)" = "$renewed" ]; do sleep 0.2; done',
    );
    assert.equal(await property(first, 'MainPID'), pid);
  });

  await step('systemd restarts a killed member, and the journal has the priority of each line', async () => {
    await second.run('systemctl kill --signal KILL conclave');
    await waitForJournal(second, /member is running.*member is running/s);
    await waitForJournal(first, /^\{"level":40,.*lost a peer connection/m, '--priority warning..warning');
    assert.doesNotMatch(await journal(first, '--priority notice'), /"level":30/);
    await waitForHealth();
  });

  await step('an invalid configuration fails the start with an error, and is not retried', async () => {
    await second.run(`sed -i.bak 's/"listen"/"lisen"/' ${configuration}`);
    await assert.rejects(second.run('systemctl restart conclave'), /Job for conclave.service failed/);
    // A unit that waits for its next restart is `activating`.
    assert.equal(await property(second, 'ActiveState'), 'failed');
    await waitForJournal(second, /conclave\.json: .*"lisen"/, '--priority err');
    await second.run(`mv ${configuration}{.bak,}`, 'systemctl start conclave');
    await waitForHealth();
  });

  await step('a leader hands over when its server reboots, and comes back', async () => {
    await operate('conclave leader transfer 1');
    await first.reboot();
    // A leader that simply stopped would never see the term of its successor.
    const terms = [...(await journal(first, '--boot -1')).matchAll(/"term":(\d+),"role":"([\w-]+)"/g)];
    const ownTerm = terms.findLast(([, , role]) => role === 'leader')?.[1];
    assert.ok(Number(terms.at(-1)?.[1]) > Number(ownTerm), terms.join('\n'));
    await waitForHealth();
  });

  await step('the confined member checks schemas, calls a webhook by name and writes an audit log', async () => {
    const settings =
      '"auditLog": "/var/log/conclave/audit", "webhooks": [{ "name": "local", "urlFile": "local.url" }],';
    await first.run(
      `systemd-run --unit receiver node --eval "${webhookReceiver}"`,
      '(umask 077 && echo http://localhost:8080 >/etc/conclave/local.url)',
      `sed -i '1a ${settings}' ${configuration}`,
      'conclave service install',
      'systemctl restart conclave',
    );
    await waitForHealth();
    await operate(
      'conclave leader transfer 1',
      `echo '{"type":"number"}' | conclave config schema timeout -`,
      'conclave config set timeout 5',
    );
    await waitForJournal(first, /policy\.changed/, '--unit receiver');
    await first.run('grep --quiet authenticated /var/log/conclave/audit');
  });

  await step('root can inspect a stopped member, which then repairs its damaged directory', async () => {
    await third.run(
      `conclave status --data ${data}`,
      'systemctl stop conclave',
      `conclave data verify ${data}`,
      `conclave data export ${data} /root/export.snapshot`,
    );
    assert.equal(await third.run('find /var/lib/conclave ! -user conclave'), '');
    await third.run(`echo damaged >${data}/log/CURRENT`, 'systemctl start conclave');
    assert.match(await waitForHealth(), /Member repaired \(member 4\)/);
  });

  await step('upgrading.md upgrades every server to the next release', async () => {
    const [major, minor] = (await operate('conclave version')).split('.');
    const next = `${major}.${Number(minor) + 1}.0`;
    registry.republish('@conclave/cli', next);
    await operate(...shellBlocks('upgrading.md', 'Rolling upgrade'));
    const status = await operate(...shellBlocks('upgrading.md', 'Finalize the upgrade'));
    assert.equal(status.split('\n').filter((line) => /^\d/.test(line) && line.includes(next)).length, 3, status);
  });

  await step('upgrading.md replaces a lost server, and starts none if the cluster refuses', async () => {
    const [prepare = '', replace = ''] = shellBlocks('upgrading.md', 'Replacing a member');
    await loseDisk(third);
    assert.match(await workstation.paste(loadVariables, prepare, 'OLD=10.0.0.9', replace), /must be the token/);
    assert.equal(await property(spare, 'LoadState'), 'not-found');
    assert.match(await operate('exec 2>&1', 'OLD=$S3 NEW=10.0.0.4', replace), /Member 5 has replaced member 4\.$/);
    await operate('sed -i s/10.0.0.3/10.0.0.4/ env');
    await waitForHealth();
  });

  await step('the application has kept its lock, and has lost no write', async () => {
    await billing.assertUndisturbed();
  });

  await step('the timer takes verified backups, which others cannot read', async () => {
    await operate(...shellBlocks('disaster.md', 'Take a backup'), ...shellBlocks('disaster.md', 'Schedule backups'));
    assert.match(await spare.run('systemctl list-timers'), / left .* conclave-backup\.timer +conclave-backup\.service/);
    const readAsNobody = 'runuser -u nobody -- cat /var/lib/conclave-backup/*';
    assert.match(await first.paste(readAsNobody), /snapshot: Permission denied$.*^conclave_backup_failed 0$/ms);
  });

  await step('a server whose restore failed gets no founding secret, so it cannot found an empty cluster', async () => {
    await operate(fetchBackup);
    await setLimit(2);
    await billing.waitFor({ limit: 2, restores: 0 });
    for (const server of [first, second, spare]) await loseDisk(server);
    await operate('head --bytes -1 restore.snapshot >truncated.snapshot');
    await workstation.paste(loadVariables, 'BACKUP=truncated.snapshot', choose(2), restoreBackup);
    await assert.rejects(first.run('systemctl start conclave'));
    await waitForJournal(first, /cannot found a cluster/, '--priority err');
  });

  await step('disaster.md restores a backup after all disks are lost', async () => {
    await operate('BACKUP=restore.snapshot', choose(2), restoreBackup, startRestored);
    await billing.waitFor({ limit: 1, restores: 1 });
    assert.equal(await spare.run('find /var/lib/conclave ! -user conclave', 'find /etc -name founding.secret'), '');
    assert.match(await first.run(`cat ${configuration}`), /auditLog/);
  });

  await step('disaster.md recovers from a lost majority, and a failed export leaves the backups intact', async () => {
    // A write needs the first member once another one is down.
    await loseDisk(spare);
    await setLimit(3);
    await loseDisk(second);
    await workstation.paste(loadVariables, 'S1=$S2', ...exportDirectory);
    await operate('conclave snapshot inspect production.snapshot', 'conclave snapshot inspect restore.snapshot');
    await operate(...exportDirectory, choose(3), restoreBackup, startRestored);
    await billing.waitFor({ limit: 3, restores: 2 });
  });

  await step('no journal holds a secret', async () => {
    const secrets = (await operate('cat founding.secret *.token', 'sed -sn 2p certs/*.key')).split('\n');
    for (const server of [...founders, spare]) {
      const text = await server.run('journalctl --output cat');
      assert.deepEqual(
        secrets.filter((secret) => text.includes(secret)),
        [],
      );
    }
  });
});

test('one-server.md leads to a member that keeps a lock through a crash, and while it grows to three', {
  skip: requires(...sandboxFacilities, 'systemd-nspawn', 'ssh', 'iptables'),
}, async () => {
  await using registry = new PackageRegistry();
  await using sandbox = await Sandbox.start();
  const machine = (host: number): Machine => new Machine(sandbox, `10.0.0.${host}`);
  const [first, workstation] = [machine(1), machine(100)];
  await bootMachines(sandbox, [first, machine(2), machine(3), workstation], await registry.listen());
  const [createVariables = '', grow = ''] = shellBlocks('one-server.md');
  await workstation.run(createVariables, ...shellBlocks('production.md').slice(1, -1));
  const setLimit = async (limit: number): Promise<string> =>
    workstation.run(loadVariables, `conclave put payments/config/limits '{"limit":${limit}}'`);
  await setLimit(1);
  const billing = new Billing(workstation, loadVariables);
  await billing.waitFor({ limit: 1, restores: 0 });

  await first.run('systemctl kill --signal KILL conclave');
  await waitForJournal(first, /member is running.*member is running/s);
  await setLimit(2);
  await billing.waitFor({ limit: 2, restores: 0 });

  const members = await workstation.run(grow);
  assert.equal(members.match(/^\d.* voter /gm)?.length, 3, members);
  await loseDisk(first);
  await workstation.run(
    loadVariables,
    `conclave put payments/config/limits '{"limit":3}' --endpoints wss://10.0.0.2:7400`,
  );
  await billing.waitFor({ limit: 3, restores: 0 });
  await billing.assertUndisturbed();
});

async function property(server: Machine, name: string): Promise<string> {
  return server.run(`systemctl show --value --property ${name} conclave`);
}

async function journal(server: Machine, filter: string): Promise<string> {
  return server.run(`journalctl --unit conclave --output cat ${filter}`);
}

async function waitForJournal(server: Machine, pattern: RegExp, filter = ''): Promise<void> {
  const isLogged = async (): Promise<boolean> => pattern.test(await journal(server, filter));
  await waitFor(isLogged, waitTimeoutMs, () => `the journal of ${server.address} lacks ${pattern}`, 200);
}

/** The member gets no chance to hand over. */
async function loseDisk(server: Machine): Promise<void> {
  await server.run('systemctl kill --signal KILL conclave', 'systemctl stop conclave', 'rm -r /var/lib/conclave');
}

async function signIn(sandbox: Sandbox, token: string): Promise<void> {
  const executablePath = join(sandbox.home, 'chromium');
  writeFileSync(executablePath, `#!/bin/sh\nexec ${sandbox.enter} ${programPath('chromium')} "$@"\n`, { mode: 0o755 });
  await using browser = await chromium.launch({ executablePath, args: ['--no-proxy-server', '--disable-gpu'] });
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  page.setDefaultTimeout(4 * waitTimeoutMs);
  await page.goto(dashboard);
  await page.getByLabel('Access token').fill(token);
  await page.getByRole('button', { name: 'Sign in', exact: true }).click();
  await page
    .getByText(/\bana\b/)
    .first()
    .waitFor();
  await page.getByRole('navigation').getByRole('link', { name: 'Cluster' }).click();
  await page.getByText('10.0.0.3:7400').first().waitFor();
}
