// What CI needs to know to choose among the slow tests (see budget.mjs).

const e2e = (...prefixes) => prefixes.map((prefix) => `packages/e2e/src/${prefix}`);
const docs = (...pages) => pages.map((page) => `docs/${page}.md`);
const sources = (...packages) => packages.map((name) => `packages/${name}/src/`);
const publicPackages = ['cli', 'client', 'config', 'openfeature', 'react', 'testing'];
const sandbox = e2e('deploy/sandbox', 'deploy/debian-root');

export const alwaysRun = {
  simulator: 'packages/sim/src/members/run.slow.test.ts',
  cost: 'packages/e2e/src/sdk/cost.test.ts',
  P1: 'packages/e2e/src/failures/kill-members.test.ts',
  P2: 'packages/e2e/src/failures/stopped-leader.test.ts',
  P3: 'packages/e2e/src/failures/paused-holder.test.ts',
  P4: 'packages/e2e/src/failures/storm.test.ts',
  P5: 'packages/e2e/src/watches/compacted-watches.test.ts',
  P6: 'packages/e2e/src/overload/same-address.test.ts',
  P7: 'packages/storage/testing/torture/processes.test.ts',
};

/** @type {import('./suites.d.mts').Suite[]} */
export const suites = [
  {
    name: 'Docker',
    tests: e2e('deploy/docker.', 'deploy/sandbox.'),
    inputs: ['deploy/docker/', '.dockerignore', ...sandbox, ...e2e('deploy/attack.'), ...docs('operations/docker')],
  },
  {
    name: 'packaging',
    tests: e2e('packaging/'),
    inputs: [
      ...publicPackages.map((name) => `packages/${name}/package.json`),
      ...['consumer-tools', 'react-tools', 'runtimes'].map((folder) => `packages/e2e/${folder}/`),
      'packages/tooling/bin/bundle',
      ...['pack', 'pnpm', 'prepare'].map((name) => `packages/tooling/bin/${name}.mjs`),
      '.npmrc',
      '.pnpmfile.cjs',
      'package.json',
      'package-lock.json',
      ...sources('react'),
      // The pages whose samples it compiles.
      'docs/guides/',
      'README.md',
      ...docs('operations/production', 'operations/security', 'reference/sdk'),
    ],
  },
  {
    name: 'Windows and macOS',
    tests: e2e('platforms/'),
    inputs: [
      'package.json',
      'packages/cli/',
      'packages/e2e/windows-tools/',
      ...e2e('platforms/'),
      'packages/tooling/bin/',
      ...sources('storage', 'trust'),
    ],
  },
  { name: 'the command line', tests: e2e('cli/'), inputs: ['packages/cli/'] },
  {
    name: 'proxies',
    tests: e2e('http/proxies.'),
    inputs: ['packages/server/src/http/', ...docs('operations/proxies')],
  },
  { name: 'the model of the lock', tests: ['packages/tooling/src/model/'], inputs: ['packages/sim/model/'] },
  {
    name: 'Kubernetes',
    tests: e2e('deploy/kubernetes.', 'chart/'),
    inputs: [
      ...['docker/Dockerfile', 'helm/', 'kubernetes/', 'prometheus/'].map((path) => `deploy/${path}`),
      ...sandbox,
      ...e2e('deploy/kubernetes/', 'deploy/shop.'),
      ...docs('operations/kubernetes'),
    ],
  },
  {
    name: 'managed configuration',
    tests: [...e2e('config/'), 'packages/config-server/'],
    inputs: [
      'packages/cli/src/commands/config/',
      ...sources('config', 'openfeature'),
      ...docs('guides/configuration', 'guides/environment-variables', 'guides/environments'),
      ...docs('guides/flags', 'guides/releases', 'guides/render', 'guides/secrets', 'reference/documents'),
    ],
  },
  {
    name: 'the site',
    tests: ['packages/site/', 'packages/playground/', ...e2e('playground/')],
    inputs: ['README.md', 'docs/'],
  },
  {
    name: 'the test tools',
    tests: [
      'packages/tooling/src/runner/',
      'packages/harness/src/amplify/',
      'packages/harness/src/history/',
      'packages/harness/src/processes/',
      'packages/harness/src/sequences/',
      'packages/bench/',
    ],
    inputs: ['packages/tooling/bin/'],
  },
  {
    name: 'systemd',
    tests: e2e('deploy/systemd.'),
    inputs: [
      'packages/cli/systemd/',
      'packages/cli/src/commands/service/',
      ...sandbox,
      ...e2e('deploy/machines.'),
      ...docs('operations/disaster', 'operations/one-server', 'operations/production', 'operations/upgrading'),
    ],
  },
  {
    name: 'the dashboard',
    tests: e2e('dashboard/', 'sign-in/', 'security/dashboard.', 'examples/page.'),
    inputs: [
      'packages/dashboard/',
      'packages/cli/src/commands/login/',
      'docs/examples/page/',
      'docs/examples/shop/',
      ...sources('operator'),
      ...docs('operations/proxies', 'operations/sign-in'),
    ],
  },
  {
    name: 'programs that use etcd',
    tests: [
      'client-certificates',
      'etcdctl',
      'import',
      'kubernetes',
      'patroni',
      'python-client',
      'seaweedfs',
      'traefik',
    ].flatMap((name) => e2e(`etcd/${name}.`)),
    inputs: [...sources('etcd'), ...docs('etcd')],
  },
  {
    name: 'backups to S3',
    tests: e2e('operations/off-site-backups.'),
    inputs: ['packages/cli/src/backups/', ...docs('operations/off-site-backups')],
  },
  {
    name: 'the release',
    tests: e2e('release/'),
    inputs: [
      '.github/',
      'packages/tooling/bin/release',
      'packages/e2e/release-tools/',
      ...docs('guides/getting-started'),
    ],
  },
];
