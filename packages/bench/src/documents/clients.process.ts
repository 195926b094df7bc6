// The clients of one system. It connects after its first message, and responds to each further one with a `Sample`.
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Etcd3 } from 'etcd3';
import { loadSdk } from '../harness/release.ts';
import { median } from '../harness/statistics.ts';
import { parseAndValidate, versionsOf } from './documents.ts';
import type { Sample, Target, Work } from './messages.ts';

/** A thousand TLS handshakes at once would all time out. */
const maxHandshakes = 24;
const timeoutMs = 120_000;
const putsInFlight = 8;
const putKeys = 200;

/** A client of Conclave or etcd. */
interface Connection {
  put(key: string, value: Buffer): Promise<unknown>;
  /** Resolves with a function that ends the watch. */
  watch(key: string, onValue: (value: Uint8Array) => void): Promise<() => Promise<unknown>>;
}

async function connectTo(target: Target, index: number): Promise<Connection> {
  const endpoint = target.endpoints[index % target.endpoints.length]!;
  if (target.system === 'etcd3') {
    const client = new Etcd3({
      // gRPC sends the host as the TLS server name, which must not be an IP address.
      hosts: `https://${endpoint.replace('127.0.0.1', 'localhost')}`,
      credentials: { rootCertificate: Buffer.from(target.ca) },
      auth: target.auth,
      // Otherwise all clients of a process share one connection.
      grpcOptions: { 'grpc.use_local_subchannel_pool': 1 },
    });
    await client.get('ready');
    return {
      put: async (key, value) => client.put(key).value(value).exec(),
      watch: async (key, onValue) => {
        const watcher = await client.watch().key(key).create();
        watcher.on('put', ({ value }) => onValue(value));
        return async () => watcher.cancel();
      },
    };
  }
  const { connect } = await loadSdk(target.release);
  const client = await connect({ endpoints: [endpoint], ca: target.ca, credentials: target.credentials, timeoutMs });
  return {
    put: async (key, value) => client.put(key, value),
    watch: async (key, onValue) => {
      const watcher = await client.watch(key, { progressMs: null });
      void (async () => {
        for await (const batch of watcher)
          for (const event of batch.type === 'events' ? batch.events : [])
            if (event.type === 'put') onValue(event.entry.value);
      })();
      return async () => watcher.close();
    },
  };
}

async function inGroups<T>(count: number, start: (index: number) => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  while (results.length < count) {
    const length = Math.min(maxHandshakes, count - results.length);
    results.push(...(await Promise.all(Array.from({ length }, async (_, i) => start(results.length + i)))));
  }
  return results;
}

function readReceivedBytes(): number {
  return Number(/^rchar: (\d+)$/m.exec(readFileSync('/proc/self/io', 'utf8'))![1]);
}

/** The watches of the current work, which its later rounds use again. */
let following: { readonly name: string; readonly stops: readonly (() => Promise<unknown>)[] } | undefined;
let versions: Generator<Buffer, never>;
let onValue: (value: Uint8Array) => void;

async function deliver(clients: readonly Connection[], work: Work): Promise<Sample> {
  const change = async (): Promise<number> => {
    const { value } = versions.next();
    const { promise, resolve } = Promise.withResolvers<void>();
    let pending = clients.length;
    onValue = (received) => {
      if (work.isParsed === true) parseAndValidate(received);
      if (received.length !== value.length || (pending === 1 && !value.equals(received)))
        throw new Error('a client got another value');
      if (--pending === 0) resolve();
    };
    const startedMs = performance.now();
    await Promise.all([clients[0]!.put(work.name, value), promise]);
    return performance.now() - startedMs;
  };
  if (following?.name !== work.name) {
    await Promise.all(following?.stops.map(async (stop) => stop()) ?? []);
    const stops = await inGroups(clients.length, async (i) => clients[i]!.watch(work.name, (value) => onValue(value)));
    following = { name: work.name, stops };
    versions = versionsOf(work.bytes, work.edit);
  }
  const [receivedBefore, timesMs]: [number, number[]] = [readReceivedBytes(), []];
  while (timesMs.length < work.count) {
    timesMs.push(await change());
    await sleep(20);
  }
  return { ms: median(timesMs), receivedBytes: (readReceivedBytes() - receivedBefore) / work.count };
}

async function put([client]: readonly Connection[], { bytes, count, edit }: Work): Promise<Sample> {
  // Puts that share a log entry must not share their contents.
  const values = [...versionsOf(bytes, edit).take(4 * putsInFlight)];
  const startedMs = performance.now();
  let next = 0;
  const writer = async (): Promise<void> => {
    while (next < count) await client!.put(`put/${next % putKeys}`, values[next++ % values.length]!);
  };
  await Promise.all(Array.from({ length: putsInFlight }, writer));
  return { ms: (performance.now() - startedMs) / count, receivedBytes: Number.NaN };
}

process.on('disconnect', () => process.exit(0));
process.once('message', (target: Target) => {
  void inGroups(target.clients, async (index) => connectTo(target, index)).then((clients) => {
    process.on('message', (work: Work) => {
      void (work.kind === 'put' ? put : deliver)(clients, work).then((sample) => process.send!(sample));
    });
    process.send!('connected');
  });
});
