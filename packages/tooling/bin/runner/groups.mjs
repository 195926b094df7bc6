// Sorts the test files into groups. Every landing runs `fast` and `essential`. Paths are relative to the root.

/** Every test in these folders is slow. Elsewhere, a slow test is named `*.slow.test.ts`. */
const slowFolders = ['packages/e2e/', 'packages/storage/testing/torture/'];

/**
 * The start of each slow test's path below `packages/`, by group. The longest match wins, and a file without a match is
 * essential. `essential` therefore lists only the exceptions in the folders of other groups.
 */
export const prefixesByGroup = {
  essential: [
    // Data.
    'e2e/src/operations/compacted-values.',
    'e2e/src/operations/disaster.',
    'e2e/src/operations/off-site-backups.',
    'e2e/src/operations/restore.',
    'e2e/src/operations/scheduled-backups.',
    'e2e/src/operations/shared-backup-folder.',
    'e2e/src/config/restore.',
    'e2e/src/etcd/histories.',
    'e2e/src/cli/written-files.',
    // Locks.
    'e2e/src/cli/child-of-lock.',
    'e2e/src/cli/elect.',
    'e2e/src/cli/failing-leaders.',
    'e2e/src/cli/jobs-command.',
    'e2e/src/cli/lock-commands.',
    'e2e/src/cli/lock-holder.',
    'e2e/src/cli/once-command.',
    'e2e/src/etcd/locks.',
    // Access.
    'e2e/src/cli/namespace',
    'e2e/src/cli/repeated-access.',
    'e2e/src/config/commands.',
    'e2e/src/config/second-person.',
    'e2e/src/config/secrets.',
    'e2e/src/etcd/client-certificates.',
    'e2e/src/operations/securing.',
    'e2e/src/sign-in/login.',
    // One flood, and the README.
    'e2e/src/overload/same-address.',
    'e2e/src/examples/readme.',
  ],
  operations: [
    'e2e/src/cli/',
    'e2e/src/operations/',
    'member/src/stats/',
    // The simulator puts repairs through the same faults.
    'e2e/src/repair/crashes.',
    'e2e/src/repair/supervised-rounds.',
  ],
  configuration: ['config-server/', 'e2e/src/config/'],
  examples: ['client/src/readme-examples.', 'e2e/src/examples/', 'testing/'],
  etcd: ['e2e/src/etcd/'],
  browsers: [
    'e2e/src/dashboard/',
    'e2e/src/examples/page.',
    'e2e/src/playground/',
    'e2e/src/sign-in/',
    'playground/',
    'site/',
  ],
  floods: [
    'client/src/exchange/overload.',
    'e2e/src/failures/reconnecting.',
    'e2e/src/overload/',
    'e2e/src/sdk/leaks.',
    'e2e/src/sdk/standby-fleet.',
    'e2e/src/security/amplification.',
    'e2e/src/security/exhaustion.',
    'e2e/src/security/fuzz.',
    'e2e/src/security/sequences.',
    'e2e/src/security/stored-values.',
    'state-machine/src/memory.',
  ],
  packaging: ['e2e/src/packaging/', 'e2e/src/platforms/', 'e2e/src/release/'],
  deployments: ['e2e/src/chart/', 'e2e/src/deploy/', 'e2e/src/examples/deployments.'],
  tools: ['bench/', 'harness/', 'tooling/src/runner/'],
};

export const groups = ['fast', ...Object.keys(prefixesByGroup)];

const longestFirst = Object.entries(prefixesByGroup)
  .flatMap(([group, prefixes]) => prefixes.map((prefix) => ({ group, prefix: `packages/${prefix}` })))
  .toSorted((a, b) => b.prefix.length - a.prefix.length);

/** @param {string} path */
export function isSlow(path) {
  return path.endsWith('.slow.test.ts') || slowFolders.some((folder) => path.startsWith(folder));
}

/** @param {string} path */
export function groupOf(path) {
  if (!isSlow(path)) return 'fast';
  return longestFirst.find(({ prefix }) => path.startsWith(prefix))?.group ?? 'essential';
}
