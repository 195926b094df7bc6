// The configurations that `service install` accepts. deploy/systemd.test.ts runs the command itself.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseHost } from '@conclave/cli/src/certificate-directory.ts';
import {
  assertCanStart,
  assertFitsData,
  assertReachable,
  configure,
  type Fields,
  type Place,
  withValidCertificate,
} from '@conclave/cli/src/commands/service/configuration.ts';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { encodeJoinToken, joinSecretBytes } from '@conclave/protocol';
import { createAuthority, issueCertificate } from '@conclave/server';
import { startRepairable } from '../repair/supervisor.ts';

const cluster = 'production';

/** The first host is this server's. */
function founding(...hosts: readonly string[]): Place {
  const founders = hosts.map(parseHost);
  return { host: founders[0] ?? '', cluster, founders };
}

const other = { id: 2, clientUrl: 'wss://db2:7400', peerUrl: 'wss://db2:7500', key: null };
const secret = new Uint8Array(joinSecretBytes(2));

function joining(
  host: string,
  member: number,
  clientUrl = `wss://${host}:7400`,
  clusterId = `${cluster}-0123456789ab`,
): Place {
  const urls = { clientUrl, peerUrl: `wss://${host}:7500` };
  return { host, token: encodeJoinToken({ clusterId, member, ...urls, secret, members: [other] }) };
}

async function check(place: Place, previous: Fields = {}): Promise<void> {
  await assertReachable(configure(place, previous), place);
}

test('every host is either refused, or becomes a URL that its certificate covers', async () => {
  using temporary = temporaryDirectory();
  const directory = temporary.path;
  const authority = await createAuthority(cluster, 1);
  for (const text of ['db1', 'DB1.Example.COM', 'db_1', '1db', 'ca', '10.0.0.1', 'FD00:0::1', '::ffff:10.0.0.1']) {
    const place = founding(text, 'db2', 'fd00::3');
    const fields = configure(place, {});
    const { cert, key } = await issueCertificate(authority, [place.host], 1);
    writeFileSync(join(directory, String(fields['tlsCert'])), cert);
    writeFileSync(join(directory, String(fields['tlsKey'])), key);
    assert.deepEqual(await withValidCertificate(fields, place.host, directory), fields, text);
    // The machine that runs this test may have no IPv6.
    await assertReachable(fields, place).catch((error: unknown) => assert.match(String(error), /\[::\].*fails on/));
  }
  await check(founding('localhost'));
  const wildcards = ['*.example', '0.0.0.0', '::', '0:0::0'];
  const local = ['localhost', '127.0.0.1', '::1', 'fe80::1', 'fe80::1%eth0', 'ff02::1'];
  const malformed = ['db1.', 'db1:7400', '[fd00::1]', 'wss://db1', '10.1', 'bücher.example', `${'a.'.repeat(130)}a`];
  for (const text of [...wildcards, ...local, ...malformed]) {
    await assert.rejects(async () => check(founding(text, 'db2')), /host/i, text);
    await assert.rejects(async () => check(founding('db2', text)), /host/i, text);
  }
});

test('a name, a token or a kept address with which the member would not work is refused', async () => {
  await check(joining('db4', 4));
  await check(joining('db4', 4, 'wss://db4:443'), { listen: '0.0.0.0:443' });
  await check(founding('db1'), { listen: '127.0.0.1:7401' });
  for (const [place, previous, message] of [
    [{ ...founding('db1'), cluster: 'my cluster' }, {}, /cluster name must be/],
    [founding(...Array.from({ length: 20 }, (_, i) => `db${i}`)), {}, /at most/],
    [{ host: 'db4', token: 'truncated' }, {}, /token/],
    [{ ...joining('db4', 4), host: 'db5' }, {}, /got one for wss:..db4/],
    [joining('db4', 4, 'ws://db4:7400'), {}, /got one for ws:/],
    [joining('db4', 4, 'wss://db4:443'), {}, /:7400, but its URL is wss:..db4:443/],
    [founding('db1'), { listenPeer: '0.0.0.0:7501' }, /but its URL is wss:..db1:7500/],
    [founding('db1'), { listen: '203.0.113.254:7400' }, /EADDRNOTAVAIL/],
    [founding('10.0.0.1'), { listen: '127.0.0.1:7500' }, /"listen" and "listenPeer" must differ/],
    [founding('127.0.0.1', '127.0.0.2'), {}, /at which other servers reach one, got 127.0.0.1/],
  ] as const) {
    await assert.rejects(check(place, previous), message);
  }
});

test('a missing secret or a kept setting that would stop the first start is refused', async () => {
  using temporary = temporaryDirectory();
  const path = (name: string): string => join(temporary.path, name);
  const start = async (place: Place, previous: Fields = {}): Promise<void> =>
    assertCanStart(configure(place, { data: path('member'), ...previous }), temporary.path);
  const founder = founding('db1', 'db2', 'db3');
  await start(joining('db4', 4));
  await assert.rejects(start(founder), /founding-secret is not the path of a readable file/);
  writeFileSync(path('founding.secret'), 'short');
  await assert.rejects(start(founder), /must have at least 32 bytes/);
  writeFileSync(path('founding.secret'), 's'.repeat(32));
  await start(founder);
  await assert.rejects(start(founder, { rejoinSecret: path('founding.secret') }), /must differ/);
  await assert.rejects(start(joining('db4', 4), { plaintext: true }), /without encryption/);
});

test('a server with data takes only a place that its member can have', { timeout: 120_000 }, async () => {
  await using running = await startRepairable({ name: cluster });
  await using client = await running.connect();
  const { clusterId } = await client.status();
  const data = running.directoryOf(1);
  const at = (host: string, ...founders: string[]): Place => ({ host, cluster, founders });
  const previous = configure(at('old', 'old', 'db2', 'db3'), { data });
  const moveTo = async (place: Place) => assertFitsData(configure(place, previous), previous);
  // The founding secret is deleted once the cluster runs.
  await assertCanStart(previous, data);
  await moveTo(at('db1', 'db1', 'db2', 'db3'));
  await moveTo(joining('db1', 1, undefined, clusterId));
  for (const [place, message] of [
    [at('db1', 'db2', 'db1', 'db3'), /holds member 1 .*, not member 2 of production/],
    [at('db1', 'db1', 'db2', 'db3', 'db4'), /db4:7500 is not member 4/],
    [{ ...at('db1', 'db1', 'db2', 'db3'), cluster: 'staging' }, /not member 1 of staging/],
    [joining('db1', 4, undefined, clusterId), /the token is for member 4/],
    [joining('db1', 1), /the token is for member 1 of production-0123456789ab/],
  ] as const) {
    await assert.rejects(moveTo(place), message);
  }
  const members = [1, 3, 2].map((server, i) => {
    const [clientUrl, peerUrl] = running.urlsOf(server);
    return { id: i + 1, clientUrl, peerUrl };
  });
  await assert.rejects(assertFitsData({ ...previous, members }, previous), /is not member 2/);
});
