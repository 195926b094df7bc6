// One node of a PostgreSQL cluster: Patroni and the server that it manages.
import { spawnSync } from 'node:child_process';
import { chownSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Child } from '@conclave/harness/processes/child';
import { findBinDirectory, serverUser, spawnAs } from '@conclave/harness/processes/postgres-server';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { Client } from 'pg';
import { stringify } from 'yaml';

export const leaderTtlMs = 10_000;
const queryTimeoutMs = 2_000;

export interface PatroniNode extends AsyncDisposable {
  readonly name: string;
  readonly patroni: Child;
  /** Returns the rows, or `null` if the server refuses or does not respond. */
  query(sql: string): Promise<Record<string, unknown>[] | null>;
  /** Stops Patroni and PostgreSQL, like a suspended machine, until the result is disposed. */
  freeze(): Disposable & { readonly wakePostgres: () => void };
}

/** `store` has the settings `scope` and `etcd3`. */
export async function startPatroni(name: string, store: object): Promise<PatroniNode> {
  const directory = temporaryDirectory();
  const user = serverUser();
  if (user !== null) chownSync(directory.path, user.uid, user.gid);
  const [port = 0, apiPort = 0] = await stablePorts(2);
  const file = join(directory.path, 'patroni.yml');
  writeFileSync(file, stringify({ ...store, name, ...settings(directory.path, port, apiPort) }));
  const patroni = spawnAs(user, 'patroni', [file]);
  const pidFile = join(directory.path, 'data/postmaster.pid');
  return {
    name,
    patroni,
    async query(sql) {
      const timeouts = { connectionTimeoutMillis: queryTimeoutMs, query_timeout: queryTimeoutMs };
      const client = new Client({ host: '127.0.0.1', port, user: 'postgres', ...timeouts }).on('error', () => {});
      try {
        await client.connect();
        return (await client.query(sql)).rows;
      } catch {
        return null;
      } finally {
        void client.end();
      }
    },
    freeze() {
      const postmaster = Number.parseInt(readFileSync(pidFile, 'utf8'), 10);
      const signalPostgres = (signal: NodeJS.Signals): void => {
        process.kill(postmaster, signal);
        spawnSync('pkill', [`-${signal}`, '-P', `${postmaster}`]);
      };
      patroni.signal('SIGSTOP');
      signalPostgres('SIGSTOP');
      return {
        wakePostgres: () => signalPostgres('SIGCONT'),
        [Symbol.dispose]() {
          signalPostgres('SIGCONT');
          patroni.signal('SIGCONT');
        },
      };
    },
    // PostgreSQL must shut down, or it leaks a shared memory segment. Patroni can hang after that, and is killed.
    async [Symbol.asyncDispose]() {
      using _ = directory;
      await using child = patroni;
      child.signal('SIGTERM');
      await waitFor(
        () => !existsSync(pidFile),
        waitTimeoutMs,
        () => `PostgreSQL is still running:\n${child.output()}`,
      );
    },
  };
}

function settings(directory: string, port: number, apiPort: number): object {
  return {
    restapi: { listen: `127.0.0.1:${apiPort}`, connect_address: `127.0.0.1:${apiPort}` },
    watchdog: { mode: 'off' },
    bootstrap: {
      dcs: { ttl: leaderTtlMs / 1_000, loop_wait: 1, retry_timeout: 4, synchronous_mode: true },
      initdb: ['no-sync', { auth: 'trust' }, { locale: 'C' }],
    },
    postgresql: {
      listen: `127.0.0.1:${port}`,
      connect_address: `127.0.0.1:${port}`,
      data_dir: join(directory, 'data'),
      bin_dir: findBinDirectory(),
      pgpass: join(directory, 'pgpass'),
      authentication: { superuser: { username: 'postgres' }, replication: { username: 'replicator' } },
      parameters: { fsync: 'off', unix_socket_directories: directory, wal_retrieve_retry_interval: 500 },
      basebackup: ['no-sync', { checkpoint: 'fast' }],
    },
  };
}
