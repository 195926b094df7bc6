import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { alarmDescriptions, alarmSeverities } from '@conclave/client/internal';
import { programPath, requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from '@conclave/tooling/workspace';

const folder = join(root, 'deploy/prometheus');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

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
  using directory = temporaryDirectory();
  const file = join(directory.path, 'tests.json');
  writeFileSync(file, JSON.stringify({ rule_files: [join(folder, 'conclave.rules.yml')], tests }));
  const tested = spawnSync(programPath('promtool') ?? '', ['test', 'rules', file], { encoding: 'utf8' });
  assert.equal(tested.status, 0, `${tested.stdout}${tested.stderr}`);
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
    assert.match(read(page), new RegExp(`^Alarms and alerts: .*\\b${name}\\b`, 'm'), page);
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
