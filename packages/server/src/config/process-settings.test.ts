import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { memoryBudgets } from '@conclave/member';
import { connectionLimits } from '../net/connection-limits.ts';
import { memberEnvironment, stopTimeoutSeconds } from './process-settings.ts';

const unit = new URL('../../../cli/systemd/conclave.service', import.meta.url);
const image = new URL('../../../../deploy/docker/Dockerfile', import.meta.url);
const compose = new URL('../../../../deploy/docker/compose.yaml', import.meta.url);
const chart = new URL('../../../../deploy/helm/conclave/templates/statefulset.yaml', import.meta.url);
const chartValues = new URL('../../../../deploy/helm/conclave/values.yaml', import.meta.url);
const manifest = new URL('../../../../deploy/kubernetes/conclave.yaml', import.meta.url);
const dockerGuide = new URL('../../../../docs/operations/docker.md', import.meta.url);
const runningGuide = new URL('../../../../docs/operations/running.md', import.meta.url);

/** Returns the first group of every match. Fails if there is none. */
function find(file: URL, pattern: RegExp): string[] {
  const matches = [...readFileSync(file, 'utf8').matchAll(new RegExp(pattern, 'gm'))];
  assert.ok(matches.length > 0, `${file.pathname} does not match ${pattern}`);
  return matches.map(([, value = '']) => value);
}

/** Addresses, paths and certificates differ between deployments. */
const isProcessSetting = (variable: string): boolean => !/^(CONCLAVE_|POD_NAME|NODE_EXTRA_CA_CERTS)/.test(variable);

test('the unit, the image and the guide set the same variables', () => {
  const expected = Object.entries(memberEnvironment).map(([name, value]) => `${name}=${value}`);
  for (const file of [unit, image, runningGuide]) {
    const variables = find(file, /^(?:Environment=|ENV |export )(.*)/).flatMap((line) => line.split(' '));
    assert.deepEqual(variables.filter(isProcessSetting), expected, file.pathname);
  }
});

test('the chart and Compose keep the variables of the image', () => {
  for (const file of [chart, manifest]) assert.deepEqual(find(file, /name: ([A-Z_]+)\b/).filter(isProcessSetting), []);
  assert.deepEqual(find(compose, /\b([A-Z_]+): /).filter(isProcessSetting), []);
});

test('every deployment starts the executable, which sizes the thread pool', () => {
  assert.deepEqual(find(unit, /^ExecStart=(\S+)/), ['conclave']);
  assert.deepEqual(find(image, /^ENTRYPOINT \["(.*)"\]/), ['conclave']);
  for (const file of [chart, manifest]) assert.deepEqual(find(file, /command: \[(.*), server\]/), ['conclave']);
});

test('every deployment gives a member the same time to stop', () => {
  const timeout = /(?:TimeoutStopSec=|terminationGracePeriodSeconds: |stop_grace_period: |--stop-timeout )(\d+)/;
  for (const file of [unit, chart, manifest, compose, dockerGuide])
    assert.deepEqual(find(file, timeout).map(Number), [stopTimeoutSeconds], file.pathname);
  assert.deepEqual(find(runningGuide, /(\d+) seconds between SIGTERM/).map(Number), [stopTimeoutSeconds]);
});

test('every container has at least 1 GiB', () => {
  for (const file of [chartValues, manifest, compose, dockerGuide])
    for (const size of find(file, /(?:memory:|mem_limit:|--memory) (\w+)/)) assert.match(size, /^[1-9]\d*(Gi|g)$/);
});

// Neither an image nor a pod can set this limit. A container gets that of its runtime.
test("the unit's limit on open files costs no connections", () => {
  const descriptors = Number(find(unit, /^LimitNOFILE=(\d+)/)[0]);
  const { max } = memoryBudgets;
  assert.deepEqual(connectionLimits(descriptors, max), connectionLimits(Number.POSITIVE_INFINITY, max));
});
