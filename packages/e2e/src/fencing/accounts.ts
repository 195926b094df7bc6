// One interface over the SDK's fencing and all recipes in docs/examples/fencing. An account is one stored string.

import { DatabaseSync } from 'node:sqlite';
import { ConclaveError } from '@conclave/client';
import * as postgres from '@conclave/client/postgres';
import { createClient } from '@redis/client';
import { Pool } from 'pg';
import { objectStoreAt, updateFenced } from '../../../../docs/examples/fencing/object-store.ts';
import { getFenced, setFenced } from '../../../../docs/examples/fencing/redis.ts';
import * as sqlite from '../../../../docs/examples/fencing/sqlite.ts';
import { type FencedBy, StaleFence } from '../../../../docs/examples/fencing/stale-fence.ts';

export interface Account extends AsyncDisposable {
  /** Writes with the recipe, or throws `StaleFence`. Calls `beforeWrite` just before the recipe's write step. */
  write(lock: FencedBy, text: string, beforeWrite?: () => void): Promise<void>;
  /** Writes without fencing. */
  overwrite(text: string): Promise<void>;
  read(): Promise<string | null>;
}

export const kinds = ['sqlite', 'postgres', 'redis', 'http', 'object-store'] as const;
export type Kind = (typeof kinds)[number];

/** `location` is a file path or a URL. */
export async function openAccount(kind: Kind, location: string): Promise<Account> {
  switch (kind) {
    case 'sqlite':
      return sqliteAccount(location);
    case 'postgres':
      return postgresAccount(location);
    case 'redis':
      return redisAccount(location);
    case 'http':
      return httpAccount(location);
    case 'object-store':
      return objectAccount(location);
  }
}

function sqliteAccount(file: string): Account {
  const database = new DatabaseSync(file);
  database.exec('CREATE TABLE IF NOT EXISTS accounts (id INTEGER PRIMARY KEY, text TEXT NOT NULL) STRICT');
  sqlite.createFences(database);
  const put = (text: string): void => void database.prepare('INSERT OR REPLACE INTO accounts VALUES (1, ?)').run(text);
  return {
    write: async (lock, text, beforeWrite) =>
      sqlite.withFence(database, lock, () => {
        beforeWrite?.();
        put(text);
      }),
    overwrite: async (text) => put(text),
    read: async () => (database.prepare('SELECT text FROM accounts').get()?.['text'] ?? null) as string | null,
    [Symbol.asyncDispose]: async () => database.close(),
  };
}

async function postgresAccount(connectionString: string): Promise<Account> {
  const pool = new Pool({ connectionString, max: 4 });
  // The pool emits an error when the server closes an idle connection, as it does during teardown.
  pool.on('error', () => {});
  await pool.query('CREATE TABLE IF NOT EXISTS accounts (id int PRIMARY KEY, text text NOT NULL)');
  await pool.query(postgres.createFences);
  const put = `INSERT INTO accounts VALUES (1, $1) ON CONFLICT (id) DO UPDATE SET text = excluded.text`;
  return {
    write: async (lock, text, beforeWrite) =>
      postgres
        // Without the hold itself, only the database can refuse the write.
        .withFence(pool, { name: lock.name, fence: lock.fence }, async (client) => {
          beforeWrite?.();
          await client.query(put, [text]);
        })
        .catch((error: unknown) => {
          throw ConclaveError.is(error, 'LOCK_LOST') ? new StaleFence(lock) : error;
        }),
    overwrite: async (text) => void (await pool.query(put, [text])),
    read: async () => {
      const { rows } = await pool.query<{ readonly text: string }>('SELECT text FROM accounts');
      return rows[0]?.text ?? null;
    },
    [Symbol.asyncDispose]: async () => pool.end(),
  };
}

async function redisAccount(url: string): Promise<Account> {
  const redis = createClient({ url });
  // The client emits errors while the server restarts. Commands wait for the reconnect.
  redis.on('error', () => {});
  await redis.connect();
  const key = '{account}:text';
  return {
    write: async (lock, text, beforeWrite) => {
      await getFenced(redis, lock, 'text');
      beforeWrite?.();
      await setFenced(redis, lock, 'text', text);
    },
    overwrite: async (text) => void (await redis.set(key, text)),
    read: async () => redis.get(key),
    [Symbol.asyncDispose]: async () => redis.close(),
  };
}

function httpAccount(url: string): Account {
  const put = async (text: string, fence: number): Promise<number> => {
    const response = await fetch(url, { method: 'PUT', body: text, headers: { 'conclave-fence': `${fence}` } });
    await response.text();
    return response.status;
  };
  return {
    write: async (lock, text, beforeWrite) => {
      beforeWrite?.();
      const status = await put(text, lock.fence);
      if (status === 409) throw new StaleFence(lock);
      if (status !== 204) throw new Error(`PUT ${url}: ${status}`);
    },
    overwrite: async (text) => {
      const response = await fetch(url, { method: 'POST', body: text });
      if (response.status !== 204) throw new Error(`POST ${url}: ${response.status}`);
    },
    read: async () => {
      const response = await fetch(url);
      const text = await response.text();
      return response.status === 200 ? text : null;
    },
    [Symbol.asyncDispose]: async () => {},
  };
}

function objectAccount(url: string): Account {
  const store = objectStoreAt(url);
  return {
    write: async (lock, text, beforeWrite) => {
      await updateFenced<string>(store, lock, 'account', () => {
        beforeWrite?.();
        return text;
      });
    },
    overwrite: async (text) => {
      await fetch(`${url}/account`, { method: 'PUT', body: JSON.stringify({ fence: 0, value: text }) });
    },
    read: async () => {
      const object = await store.get('account');
      return object === null ? null : (JSON.parse(object.content) as { readonly value: string }).value;
    },
    [Symbol.asyncDispose]: async () => {},
  };
}
