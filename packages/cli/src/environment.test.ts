import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memberFlags, toVariableName } from './commands/server-configuration.ts';
import { environmentWarnings, serverVariables } from './environment.ts';

const warningsFor = (environment: NodeJS.ProcessEnv): string => [...environmentWarnings(environment)].join('\n');

test('a variable that has no effect, or not the intended one, gets a warning without its value', () => {
  assert.match(warningsFor({ CONCLAVE_ENFORCE_ACESS: 'true' }), /^\$CONCLAVE_ENFORCE_ACESS is not a variable/);
  assert.match(warningsFor({ CONCLAVE_NAMESPACE: 'shop/\r' }), /carriage return/);
  assert.match(warningsFor({ CONCLAVE_TOKEN: 'a', CONCLAVE_TOKEN_FILE: 'b' }), /^\$CONCLAVE_TOKEN_FILE has no effect/);
  assert.doesNotMatch(warningsFor({ CONCLAVE_TOKN: 'secret' }), /secret/);
});

test('the variables of Kubernetes, the container image and a surrounding lock get no warning', () => {
  const names = [
    'PORT',
    'PORT_7400_TCP_ADDR',
    'SERVICE_HOST',
    'PEERS_SERVICE_PORT_PEER',
    'HEALTH_PORT',
    'DATA',
    'FENCE',
  ];
  assert.equal(warningsFor(Object.fromEntries(names.map((name) => [`CONCLAVE_${name}`, '1']))), '');
});

test('every setting of the server has a known variable', () => {
  assert.deepEqual(serverVariables, ['config', ...Object.keys(memberFlags)].map(toVariableName));
});
