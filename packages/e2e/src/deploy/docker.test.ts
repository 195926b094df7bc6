// Follows docs/operations/docker.md with the real image and Docker's command line and Compose. Podman is the engine.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, describe, test } from 'node:test';
import { conclaveArguments } from '@conclave/harness/processes/conclave-program';
import { requires } from '@conclave/harness/processes/requires';
import { scriptArguments } from '@conclave/harness/processes/script';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { root } from '@conclave/tooling/workspace';
import { shellBlocks } from '../operations/shell-blocks.ts';
import { imageArchive, imageName } from './image.ts';
import { startDocker } from './podman.ts';
import { Sandbox, sandboxFacilities } from './sandbox.ts';

const mib = 2 ** 20;
const startTimeoutMs = 120_000;
const pollMs = 500;

/** The floods that take the most memory. Each runs while the member still has the garbage of the earlier ones. */
const attacks = [
  'half-sent-bodies',
  'unread-lists',
  'unread-http-answers',
  'small-writes',
  'large-writes',
  'unread-watches',
  'distinct-ranges',
  'large-writes',
];
/** Sessions take the attacker's share of the state, floods add their garbage, and keys take the rest. */
const stateAttacks = ['sessions:full', 'leases:full', 'large-writes', 'long-keys:full', 'unread-lists', 'large-writes'];

const withLocalImage = (text: string): string => text.replaceAll(/ghcr\.io\/\S+/g, imageName);
const blocksOf = (heading: string): string[] => shellBlocks('docker.md', heading).map(withLocalImage);
const [runMember = '', useMember = ''] = blocksOf('Run one member');
const [startCompose = '', connectToCompose = ''] = blocksOf('Run three members with Compose');
const [exportData = ''] = blocksOf("Use a stopped member's data");

/** Replaces the downloads of the page with files from the working tree. */
const substitutes = `
  conclave() { ${[process.execPath, ...conclaveArguments([])].join(' ')} "$@"; }
  npx() { conclave "\${@:2}"; }
  curl() { cp "released-\${2##*/}" "\${2##*/}"; }`;

let sandbox: Sandbox;

async function run(script: string): Promise<string> {
  return sandbox.run(`${substitutes}\n${script}`);
}

async function inspect(container: string, ...fields: readonly string[]): Promise<string> {
  return run(`docker inspect --format '${fields.map((field) => `{{.${field}}}`).join(' ')}' ${container}`);
}

/** Waits until the container has logged `message` that many times, and returns the fields of the last such line. */
async function logged(container: string, message: string, times = 1): Promise<Record<string, unknown>> {
  let log = '';
  const find = async (): Promise<string | undefined> => {
    log = await run(`docker logs ${container} 2>&1`);
    return log.split('\n').filter((line) => line.includes(`"msg":"${message}"`))[times - 1];
  };
  return JSON.parse(await waitFor(find, startTimeoutMs, () => `${container} did not log ${message}:\n${log}`, pollMs));
}

/** Starts the page's single member, with `flags` in place of its memory limit. */
async function startMember(flags: string): Promise<Record<string, unknown>> {
  await run(runMember.replace(/--memory \S+/, flags));
  return logged('conclave', 'member is running');
}

/** Podman needs systemd to schedule health checks, so the tests run them. */
async function isHealthy(container: string): Promise<boolean> {
  return (await run(`podman healthcheck run ${container} >&2 && echo healthy || true`)) === 'healthy';
}

async function untilHealthy(container: string): Promise<void> {
  await waitFor(
    async () => isHealthy(container),
    startTimeoutMs,
    () => `${container} is unhealthy`,
    pollMs,
  );
}

describe('the image', { skip: requires(...sandboxFacilities, 'podman', 'docker', 'docker-compose') }, () => {
  before(async () => {
    const archive = await imageArchive();
    sandbox = await Sandbox.start();
    await startDocker(sandbox);
    await run(`podman load --quiet --input ${archive}`);
  });
  afterEach(async () => run('podman rm --all --force --time 0 && podman volume rm --all'));
  after(async () => sandbox?.[Symbol.asyncDispose]());

  test('one member serves, stops on SIGTERM, keeps its data, and can be exported', async () => {
    await run(runMember);
    assert.equal((await logged('conclave', 'member is running'))['memoryBudgetBytes'], 1024 * mib);
    await run(useMember);
    assert.equal(await run('conclave get greeting'), 'hello');
    await run('conclave snapshot inspect conclave.snapshot');

    await run(exportData);
    assert.equal(await inspect('conclave', 'State.ExitCode'), '0');
    await logged('conclave', 'member has stopped');
    await run('conclave snapshot inspect export.snapshot');
    // Unlike Docker, Podman gives a read-only container a writable /tmp unless it is told not to.
    const strictly = 'podman run --rm --read-only --read-only-tmpfs=false --volume conclave:/data:ro';
    await run(`${strictly} ${imageName} data verify /data/member`);

    await run('docker rm conclave');
    await startMember('');
    assert.equal(await run('conclave get greeting'), 'hello');
  });

  test('any user ID can run a member, and the health check fails while it hangs', async () => {
    await startMember('--user 54321 --cap-drop ALL');
    await run(useMember);
    await untilHealthy('conclave');
    await run('docker kill --signal STOP conclave');
    const check = `podman inspect --format '{{index .Config.Healthcheck.Test 3}}' conclave`;
    const status = await run(`docker exec conclave timeout 1 bash -ec "$(${check})" || echo $?`);
    assert.equal(status, '124');
  });

  test('a member explains that its memory limit is too low', async () => {
    await run(runMember.replace(/--memory \S+/, '--memory 128m'));
    assert.equal(await run('docker wait conclave'), '2');
    assert.match(await run('docker logs conclave 2>&1'), /limit of this container .* is 128 MiB, .* needs 512 MiB/);
  });

  test('a member sizes itself for the least memory limit, and survives attacks within it', async () => {
    const { memoryBudgetBytes } = await startMember('--memory 512m --memory-swap 512m');
    assert.equal(memoryBudgetBytes, 512 * mib);
    const heapBytes = Number(await run(`docker exec conclave node --print 'v8.getHeapStatistics().heap_size_limit'`));
    assert.ok(heapBytes < 512 * mib, `V8 may grow its heap to ${heapBytes} bytes`);

    const program = [process.execPath, ...scriptArguments(join(import.meta.dirname, 'attack.process.ts'))];
    const attacker = sandbox.spawn([...program, '7401', ...attacks, ...stateAttacks]);
    const { code } = await attacker.waitForExit(attacks.length * startTimeoutMs);
    assert.equal(await inspect('conclave', 'State.Status', 'State.OOMKilled'), 'running false', attacker.output());
    assert.equal(code, 0, attacker.output());

    // The state is still full after a restart. Inside the container, the operator is a different client.
    await run('docker restart conclave');
    await logged('conclave', 'member is running', 2);
    // The attacks stop at their first refusal, which can be for their client's share or for the whole state.
    await assert.rejects(run('conclave put after attacks'), /memory is low: .* \(NO_SPACE\)/);
    await run('conclave delete --prefix hostile/ --timeout 2m');
    await run('docker exec conclave conclave put after attacks --timeout 2m');
  });

  test('the Compose cluster is secured, serves without any one member, and keeps its data', async () => {
    const file = withLocalImage(readFileSync(join(root, 'deploy/docker/compose.yaml'), 'utf8'));
    writeFileSync(join(sandbox.home, 'released-compose.yaml'), file);
    const containers = [1, 2, 3].map((id) => `conclave-conclave-${id}-1`);
    const up = async (script: string): Promise<void> => {
      await using _checks = sandbox.spawn([
        'sh',
        '-c',
        `while sleep 1; do for name in ${containers.join(' ')}; do podman healthcheck run $name; done; done`,
      ]);
      await run(script);
    };
    await up(startCompose);
    await run(`${connectToCompose}\ndeclare -p \${!CONCLAVE_@} >session`);
    const asAdmin = async (script: string): Promise<string> => run(`. ./session\n${script}`);
    await asAdmin('conclave put greeting hello');
    await assert.rejects(asAdmin('CONCLAVE_TOKEN= conclave get greeting'), /UNAUTHENTICATED/);

    await run('docker compose stop conclave-1');
    assert.equal(await inspect('conclave-conclave-1-1', 'State.ExitCode'), '0');
    // With Podman as its engine, `docker run --rm` loses the exit code.
    await asAdmin(`podman run --rm --network conclave_default --volume "$CONCLAVE_CA:/ca.crt:ro" --env CONCLAVE_TOKEN \\
      ${imageName} put greeting again --ca /ca.crt --endpoints wss://conclave-2:7400`);

    await run('docker compose down');
    await up(startCompose);
    assert.equal(await asAdmin('conclave get greeting'), 'again');
  });
});
