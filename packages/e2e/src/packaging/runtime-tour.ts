// The application that runtimes.test.ts copies into a project and runs on each runtime. It uses only web standards.
import { type Client, ConclaveError, type ConnectOptions, connect, type StandardSchema } from '@conclave/client';
import { once } from '@conclave/client/jobs';

export interface TourOptions extends Pick<ConnectOptions, 'ca' | 'credentials' | 'endpoints' | 'namespace'> {
  /** Whether to hold the lock until the test writes the key `continue`. */
  readonly pauses?: boolean;
}

const numberSchema: StandardSchema<number> = {
  '~standard': { version: 1, vendor: 'tour', validate: (value) => ({ value: Number(value) }) },
};

/** Uses keys, a watch, a lock, a configuration document and a job. Returns the results, or the error from `connect`. */
export async function tour({ pauses = false, ...options }: TourOptions): Promise<object> {
  let client: Client;
  try {
    client = await connect(options);
  } catch (error) {
    if (error instanceof ConclaveError) return { code: error.code, message: error.message };
    throw error;
  }
  try {
    return await useFeatures(client, pauses);
  } finally {
    await client.close();
  }
}

async function useFeatures(client: Client, pauses: boolean): Promise<object> {
  // The value spans several TCP segments and TLS records.
  const { revision } = await client.put('large', 'é'.repeat(100_000));
  const watched = (await nextValue(client, 'large', revision)).length;

  await using limit = await client.config('limit', numberSchema, { default: 1 });
  const changed = new Promise((resolve) => limit.on('change', ({ value }) => resolve(value)));
  await client.put('config/limit', '2');

  await using lock = await client.lock('tour');
  // This wait needs a timer. On a slow machine, it can end before the cluster has said that the lock is busy.
  await client.lock('tour', { timeoutMs: 20.5 }).catch(() => {});
  const waited = await client.lock('tour', { timeoutMs: 0 }).catch((error: ConclaveError) => error.code);
  if (pauses) await nextValue(client, 'continue', (await client.put('paused', '')).revision);
  const { ok } = await client.txn({ if: [lock.guard()], then: [{ put: 'guarded', value: 'yes' }] });

  await once(client, 'job', async () => void (await client.put('job', 'done')));
  return { watched, limit: await changed, waited, guarded: ok, job: (await client.get('job'))?.text() };
}

async function nextValue(client: Client, key: string, from: number): Promise<string> {
  for await (const batch of await client.watch(key, { from })) {
    const event = batch.type === 'events' ? batch.events[0] : undefined;
    if (event?.type === 'put') return event.entry.text();
  }
  throw new Error(`the watch of ${key} ended`);
}
