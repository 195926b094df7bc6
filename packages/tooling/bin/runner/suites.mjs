export const turns = 3;
export const commonInputs = ['pnpm-lock.yaml', '.ci/run'];
export const suites = [
  { name: 'dashboard', turn: 0, tests: ['packages/e2e/src/dashboard/'], inputs: ['packages/dashboard/'] },
];
