import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { programPath, requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { alarmDescriptions, alarmSeverities } from '@conclave/protocol';
import { root } from '@conclave/tooling/workspace';

const folder = join(root, 'deploy/prometheus');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

function assertRulesPass(tests: readonly object[]): void {
  using directory = temporaryDirectory();
  const file = join(directory.path, 'tests.json');
  writeFileSync(file, JSON.stringify({ rule_files: [join(folder, 'conclave.rules.yml')], tests }));
  const tested = spawnSync(programPath('promtool') ?? '', ['test', 'rules', file], { encoding: 'utf8' });
  assert.equal(tested.status, 0, `${tested.stdout}${tested.stderr}`);
}

test('promtool accepts the Prometheus configuration, and the alert rules pass their tests', {
  skip: requires('promtool'),
}, () => {
  const tested = spawnSync(programPath('promtool') ?? '', ['test', 'rules', 'conclave.rules.test.yml'], {
    cwd: folder,
    encoding: 'utf8',
  });
  assert.equal(tested.status, 0, `${tested.stdout}${tested.stderr}`);
  using configured = temporaryDirectory();
  cpSync(folder, configured.path, { recursive: true });
  for (const name of ['ca.crt', 'prometheus.token']) writeFileSync(join(configured.path, name), '');
  const checked = spawnSync(programPath('promtool') ?? '', ['check', 'config', 'prometheus.yml'], {
    cwd: configured.path,
    encoding: 'utf8',
  });
  assert.equal(checked.status, 0, `${checked.stdout}${checked.stderr}`);
});

test('every alarm that lasts fires one alert, which is critical if the alarm is', {
  skip: requires('promtool'),
}, () => {
  // ConclaveDiskSlow, ConclaveLeaderChanges and ConclaveRequestsRefused measure these over a longer time.
  const measured = new Set(['diskSlow', 'leaderChanges', 'clientsRejected']);
  // These can concern a single member. ConclaveQuorumAtRisk and ConclaveNoLeader decide when they are critical.
  const tolerable = new Set(['memberDown', 'noLeader']);
  const alarms = Object.entries({ ...alarmSeverities, ofNextRelease: 'warning' }).filter(
    ([kind]) => !measured.has(kind),
  );
  const series = alarms.map(([kind]) => ({
    series: `conclave_alarm{job="conclave", instance="a", kind="${kind}", about="1"}`,
    values: '1x10',
  }));
  const samples = alarms.map(([kind, severity]) => {
    const isCritical = ['outage', 'critical'].includes(severity) && !tolerable.has(kind);
    return { labels: `{kind="${kind}", severity="${isCritical ? 'critical' : 'warning'}"}`, value: 1 };
  });
  const expr = 'count by (kind, severity) (ALERTS{alertstate="firing", kind!=""})';
  const tests = [
    { interval: '1m', input_series: series, promql_expr_test: [{ eval_time: '6m', expr, exp_samples: samples }] },
  ];
  assertRulesPass(tests);
});

test('a problem that every pod reports fires one alert for each cluster', { skip: requires('promtool') }, () => {
  const alarm = (kind: string, about = 'POD'): string => `conclave_alarm{kind="${kind}", about="${about}",} 1x30`;
  const problems = {
    ClusterDown: ['up{} 0x30'],
    NoLeader: ['conclave_has_leader{} 0x30', alarm('noLeader')],
    QuorumAtRisk: ['conclave_tolerated_failures{} 0x30', 'conclave_members{membership="voter",} 3x30'],
    LeaderChanges: ['conclave_leader_changes_total{} 0+1x30'],
    UpgradePending: [alarm('upgradePending')],
    Certificate: [alarm('certificate')],
    DataLost: [alarm('dataLost', '4')],
    QuotaNearLimit: ['conclave_quota_used{} 95x30', 'conclave_quota_limit{} 100x30'],
    QuotaExceeded: ['conclave_quota_rejections_total{} 0+1x30'],
    LockStuck: ['conclave_lock_oldest_wait_seconds{exported_namespace="shop/",} 0+60x30'],
    LocksLost: ['conclave_lock_losses_total{exported_namespace="shop/",} 0+1x30'],
    ElectionFailing: ['conclave_elections_failing{exported_namespace="shop/",} 1x30'],
    JobFailed: ['conclave_jobs_failed{exported_namespace="shop/",} 1x30'],
  };
  // The clusters differ in one label only, as they do behind Thanos.
  const targets = ['east', 'west'].flatMap((cluster) =>
    ['1', '2', '3'].map((pod) => ({
      pod,
      labels: `job="conclave-headless", cluster="${cluster}", namespace="prod", instance="${pod}", pod="${pod}"`,
    })),
  );
  const series = Object.values(problems)
    .flat()
    .flatMap((line) => {
      const [name = '', values] = line.split('} ');
      return targets.map(({ labels, pod }) => ({ series: `${name.replace('POD', pod)}${labels}}`, values }));
    });
  const samples = Object.keys(problems).map((name) => ({ labels: `{alertname="Conclave${name}"}`, value: 2 }));
  const expr = 'count by (alertname) (ALERTS{alertstate="firing"})';
  assertRulesPass([
    { interval: '1m', input_series: series, promql_expr_test: [{ eval_time: '20m', expr, exp_samples: samples }] },
  ]);
});

test('every alert has a test', () => {
  const tests = read('deploy/prometheus/conclave.rules.test.yml');
  for (const [, name] of read('deploy/prometheus/conclave.rules.yml').matchAll(/- alert: (\w+)/g)) {
    assert.match(tests, new RegExp(`alertname: ${name}\n +exp_alerts:\n`), name);
  }
});

test('every alarm and every alert has a runbook that names it', () => {
  const rules = read('deploy/prometheus/conclave.rules.yml').split('- alert: ').slice(1);
  const alerts = rules.map((rule) => [/^\w+/.exec(rule)?.[0] ?? '', /runbook: (\S+)/.exec(rule)?.[1] ?? ''] as const);
  const alarms = Object.entries(alarmDescriptions).map(
    ([kind, { runbook }]) => [kind, `docs/operations/runbooks/${runbook}.md`] as const,
  );
  assert.equal(alerts.length > 10, true);
  for (const [name, page] of [...alerts, ...alarms]) {
    assert.equal(existsSync(join(root, page)), true, `${name}: there is no ${page}`);
    const list = /^Alarms and alerts: [^]*?\n\n/m.exec(read(page))?.[0] ?? '';
    assert.match(list, new RegExp(`\\b${name}\\b`), page);
  }
});

test('the alert rules and the Grafana dashboard use only documented metrics', () => {
  const known = new Set(
    [...read('docs/reference/metrics.md').matchAll(/^\| .*`(conclave_\w+)` \|/gm)].map(([, name]) => name),
  );
  const used = ['deploy/prometheus/conclave.rules.yml', 'deploy/grafana/conclave.json'].flatMap((path) =>
    [...read(path).matchAll(/\bconclave_\w+/g)].map(([name]) => name.replace(/_(?:bucket|count|sum)$/, '')),
  );
  assert.deepEqual(
    [...new Set(used)].filter((name) => !known.has(name)),
    [],
  );
});
