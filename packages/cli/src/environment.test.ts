import assert from 'node:assert/strict';
import { test } from 'node:test';
import { environmentWarnings } from './environment.ts';

async function warningsFor(environment: NodeJS.ProcessEnv): Promise<string> {
  let text = '';
  for await (const warning of environmentWarnings(environment)) text += `${warning}\n`;
  return text;
}

test('a variable that has no effect, or not the intended one, gets a warning without its value', async () => {
  assert.match(await warningsFor({ CONCLAVE_ENFORCE_ACESS: 'true' }), /^\$CONCLAVE_ENFORCE_ACESS is not a variable/);
  assert.match(await warningsFor({ CONCLAVE_NAMESPACE: 'shop/\r' }), /carriage return/);
  assert.match(
    await warningsFor({ CONCLAVE_TOKEN: 'a', CONCLAVE_TOKEN_FILE: 'b' }),
    /^\$CONCLAVE_TOKEN_FILE has no effect/,
  );
  assert.doesNotMatch(await warningsFor({ CONCLAVE_TOKN: 'secret' }), /secret/);
});

test('the variables of Kubernetes, the container image and a surrounding lock get no warning', async () => {
  const names = [
    'PORT',
    'PORT_7400_TCP_ADDR',
    'SERVICE_HOST',
    'PEERS_SERVICE_PORT_PEER',
    'HEALTH_PORT',
    'DATA',
    'FENCE',
  ];
  assert.equal(await warningsFor(Object.fromEntries(names.map((name) => [`CONCLAVE_${name}`, '1']))), '');
});
