// Checks what the Helm chart renders. deploy/kubernetes.test.ts runs it.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from '@conclave/tooling/workspace';
import { parse, parseAllDocuments } from 'yaml';

const skip = requires('helm');
const chart = join(root, 'deploy/helm/conclave');
const everyOption = ['--values', join(import.meta.dirname, 'every-option.yaml')];

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec: Readonly<Record<string, unknown>>;
}

interface Container {
  readonly env: readonly { readonly name: string; readonly value?: string }[];
  readonly volumeMounts: readonly { readonly mountPath: string }[];
}

const output = (program: string, ...args: readonly string[]): string =>
  execFileSync(program, args, { encoding: 'utf8', stdio: 'pipe' });
const parseManifests = (text: string): Manifest[] => parseAllDocuments(text).map((part) => part.toJS() as Manifest);
const render = (release: string, ...args: readonly string[]): Manifest[] =>
  parseManifests(output('helm', 'template', release, chart, '--namespace', 'shop', ...everyOption, ...args));
const find = (manifests: readonly Manifest[], kind: string): Manifest =>
  manifests.find((manifest) => manifest.kind === kind) ?? assert.fail(`there is no ${kind}`);

test('deploy/kubernetes/conclave.yaml is current. If not, run generate.sh next to it', { skip }, () => {
  const folder = join(root, 'deploy/kubernetes');
  const committed = readFileSync(join(folder, 'conclave.yaml'), 'utf8');
  assert.deepEqual(parseManifests(committed), parseManifests(output(join(folder, 'generate.sh'))));
});

test('a copy of a folder in deploy is complete, and the chart has the current alert rules', () => {
  const entries = readdirSync(join(root, 'deploy'), { recursive: true, withFileTypes: true });
  assert.deepEqual(
    entries.filter((entry) => entry.isSymbolicLink()),
    [],
  );
  const [copy, original] = [join(chart, 'files'), join(root, 'deploy/prometheus')].map((folder) =>
    readFileSync(join(folder, 'conclave.rules.yml'), 'utf8'),
  );
  assert.equal(copy, original, 'copy deploy/prometheus/conclave.rules.yml to the files of the chart');
});

test('the chart passes the linter', { skip }, () => {
  output('helm', 'lint', '--strict', chart, ...everyOption);
});

test('the README describes every value', () => {
  const readme = readFileSync(join(chart, 'README.md'), 'utf8');
  const missing = (path: string, value: unknown): string[] => {
    if (readme.includes(`\`${path}\``)) return [];
    const entries = typeof value === 'object' && value !== null ? Object.entries(value) : [];
    if (entries.length === 0) return [path];
    return entries.flatMap(([key, inner]) => missing(path === '.' ? key : `${path}.${key}`, inner));
  };
  assert.deepEqual(missing('.', parse(readFileSync(join(chart, 'values.yaml'), 'utf8'))), []);
});

test('an installation and an upgrade render the same objects, as Argo CD needs', { skip }, () => {
  assert.deepEqual(render('locks', '--is-upgrade'), render('locks'));
});

test('long release names that differ only at the end get different cluster names', { skip }, () => {
  const [first = '', second] = ['a', 'b'].map((end) => find(render('r'.repeat(52) + end), 'StatefulSet').metadata.name);
  assert.notEqual(first, second);
  assert.equal(first.length, 40);
});

test('the cluster domain is in the certificate, but not in the addresses of members', { skip }, () => {
  const manifests = render('conclave');
  assert.deepEqual(find(manifests, 'Certificate').spec['dnsNames'], [
    'conclave.shop.svc',
    'conclave.shop.svc.k8s.example',
    'conclave.shop',
    'conclave',
    'locks.example',
    '*.conclave-headless.shop.svc',
    'localhost',
  ]);
  assert.doesNotMatch(JSON.stringify(manifests), /cluster\.local|k8s\.example:7/);
});

test('a member understands the webhooks of the chart, whose files are mounted from Secrets', { skip }, async () => {
  const { template } = find(render('conclave'), 'StatefulSet').spec as {
    template: { spec: { containers: Container[] } };
  };
  const [{ env, volumeMounts } = assert.fail('there is no container')] = template.spec.containers;
  const value = env.find(({ name }) => name === 'CONCLAVE_WEBHOOKS')?.value ?? '';
  assert.doesNotMatch(value, /\$/);
  const args = ['server', '--data', '/data', '--id', '1', '--cluster', 'c', '--print-config'];
  const { webhooks } = JSON.parse((await runConclave(args, { env: { CONCLAVE_WEBHOOKS: value } })).stdout);
  assert.deepEqual([webhooks[0].urlFile, webhooks[0].secretFile], ['/secrets/webhooks/slack/url', undefined]);
  assert.deepEqual(webhooks[1], {
    name: 'audit',
    urlFile: '/secrets/webhooks/audit/url',
    secretFile: '/secrets/webhooks/audit/secret',
    events: ['policy.changed'],
    prefix: 'a $(POD_NAME)/',
  });
  assert.equal(volumeMounts.filter(({ mountPath }) => mountPath.startsWith('/secrets/webhooks/')).length, 2);
});

test('members listen on IPv6 too, which is all that the pods of some clusters have', { skip }, () => {
  const { template } = find(render('conclave'), 'StatefulSet').spec as {
    template: { spec: { containers: Container[] } };
  };
  const addresses = template.spec.containers[0]?.env.filter(({ name }) => name.startsWith('CONCLAVE_LISTEN'));
  assert.deepEqual(
    addresses?.map(({ value }) => value),
    ['[::]:7400', '[::]:7500'],
  );
});

test('an empty list of clients does not open the network policy to everyone', { skip }, () => {
  const rules = find(render('conclave'), 'NetworkPolicy').spec['ingress'] as { from: unknown[] }[];
  assert.deepEqual(
    rules.map(({ from }) => from.length),
    [1, 1],
  );
});

test('backups go to either a bucket or a volume', { skip }, () => {
  const job = (...args: string[]): string => JSON.stringify(find(render('conclave', ...args), 'CronJob'));
  assert.match(job(), /"schedule","s3:\/\/acme\/conclave","--once","--keep=10000","--recipient=age1\w+"\]/);
  assert.match(job('--set', 'backup.prune=false'), /"--once","--no-prune","--recipient/);
  assert.doesNotMatch(
    JSON.stringify(render('conclave')),
    /"PersistentVolumeClaim","metadata":\{"name":"conclave-backup|claimName/,
  );
  assert.match(job('--set', 'backup.url=,backup.existingClaim=nfs'), /"\/backups\/conclave".*"claimName":"nfs"/);
});

test('members have scratch space and access to the bucket only during maintenance', { skip }, () => {
  const members = (...args: string[]): string => JSON.stringify(find(render('conclave', ...args), 'StatefulSet'));
  const idle = members('--set', 'maintenance=true');
  const running = members();
  for (const access of [/"emptyDir"/, /"uploader"/, /"bucket"/, /"AWS_REGION"/]) {
    assert.match(idle, access);
    assert.doesNotMatch(running, access);
  }
  assert.equal(members('--set', 'maintenance=true,extraEnv[0].name=AWS_REGION').match(/AWS_REGION/g)?.length, 1);
});

test('dangerous and misspelled values are refused with the reason', { skip }, () => {
  const refusals = [
    ['conclave', 'replicas=1', /replicas must be 3, 4 or 5, got 1/],
    ['conclave', 'replicas=7', /replicas must be 3, 4 or 5, got 7/],
    ['conclave', 'replicaCount=5', /replicaCount/],
    ['conclave', 'tls.issuerRef=null', /exactly one of tls.existingSecret and tls.issuerRef/],
    ['conclave', 'tls.existingSecret=mine', /exactly one of tls.existingSecret and tls.issuerRef/],
    ['conclave', 'extraEnv[0].name=CONCLAVE_DATA', /extraEnv must not set CONCLAVE_DATA/],
    ['conclave', 'podLabels.app\\.kubernetes\\.io/name=mine', /podLabels must not set app.kubernetes.io\/name/],
    ['conclave', 'etcd.enabled=false', /etcd.clientCaSecret requires etcd.enabled/],
    ['conclave', 'webhooks[1].name=slack', /webhooks must have different names, got "slack" twice/],
    ['conclave', 'backup.keep=0', /keep/],
    ['conclave', 'backup.url=gs://acme', /url/],
    ['conclave', 'backup.recipients=null', /backup.url requires backup.recipients/],
    ['conclave', 'backup.recipients={AGE-SECRET-KEY-1}', /backup.recipients must be public keys/],
    ['conclave', 'backup.existingClaim=nfs', /only one of backup.url and backup.existingClaim/],
    ['v1.2', 'replicas=3', /must start with a letter and have no dots, got "v1.2"/],
  ] as const;
  for (const [release, value, reason] of refusals) {
    const args = ['template', release, chart, ...everyOption, '--set', value];
    const { status, stderr } = spawnSync('helm', args, { encoding: 'utf8' });
    assert.equal(status, 1, value);
    assert.match(stderr, reason);
  }
});

test("the alerts tell Conclave's namespaces from those of Kubernetes", { skip }, () => {
  const rules = JSON.stringify(find(render('conclave'), 'PrometheusRule').spec);
  assert.match(rules, /\$labels\.exported_namespace/);
  assert.doesNotMatch(rules, /\$labels\.namespace/);
});

test('the alerts count each release by itself, and notice missing pods and backups', {
  skip: requires('helm', 'promtool'),
}, () => {
  using directory = temporaryDirectory();
  const rules = find(render('conclave', '--set', 'replicas=3'), 'PrometheusRule').spec;
  const target = 'job="conclave", service="conclave-headless"';
  const member = (namespace: string, i: number, metric: string, value: number, label = ''): object => ({
    series: `${metric}{${target}, namespace="${namespace}", instance="${namespace}/${i}"${label}}`,
    values: `${value}x2000`,
  });
  const up = (namespace: string, values: readonly number[]): object[] =>
    values.map((value, i) => member(namespace, i, 'up', value));
  const scenario = (series: readonly object[], alerts: readonly string[]): object => {
    const samples = alerts
      .map((alert) => alert.split(' '))
      .map(([name, namespace]) => ({ labels: `{alertname="Conclave${name}", namespace="${namespace}"}`, value: 1 }));
    const expr = 'group by (alertname, namespace) (ALERTS{alertstate="firing"})';
    return {
      interval: '1m',
      input_series: series,
      promql_expr_test: [{ eval_time: '25h', expr, exp_samples: samples }],
    };
  };
  const created = { series: 'kube_cronjob_created{namespace="shop", cronjob="conclave-backup"}', values: '0x2000' };
  const atRisk = [
    member('bank', 0, 'conclave_has_leader', 0),
    member('shop', 0, 'conclave_members', 3, ', membership="voter"'),
    member('shop', 0, 'conclave_tolerated_failures', 0),
  ];
  const tests = [
    scenario(
      [...up('shop', [1, 1]), ...atRisk, ...up('bank', [0, 0, 0]), created],
      ['BackupOld shop', 'MemberMissing shop', 'QuorumAtRisk shop'],
    ),
    scenario(up('bank', [1, 1, 1]), ['BackupOld shop', 'ClusterDown shop']),
  ];
  const file = join(directory.path, 'tests.json');
  writeFileSync(join(directory.path, 'rules.json'), JSON.stringify(rules));
  writeFileSync(file, JSON.stringify({ rule_files: ['rules.json'], evaluation_interval: '30m', tests }));
  output('promtool', 'test', 'rules', file);
});
