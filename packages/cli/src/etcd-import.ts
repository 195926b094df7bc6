// Copies keys and their leases from etcd, and then compares both sides.
import { ConclaveError, type Entry, grantLease, type Selector } from '@conclave/client';
import { describeLease } from '@conclave/client/internal';
import type { EtcdEntry, EtcdReader, EtcdSnapshot } from '@conclave/etcd/reader';
import { limits } from '@conclave/protocol';
import type { Connection } from './client.ts';
import { given } from './command-line/flag.ts';
import { NegativeResult } from './exit.ts';
import { formatKey } from './output.ts';

/** Size of one transaction. A larger value gets a transaction of its own. */
const maxBatchBytes = 1_048_576;
const noLease = '0';

export class EtcdImport {
  readonly #etcd: EtcdReader;
  readonly #target: Connection;
  readonly #onKey: (phase: string, done: number) => void;
  /** The copy of each of etcd's leases, or `null` if the lease or its copy has ended. */
  readonly #leases = new Map<string, number | null>();

  constructor(etcd: EtcdReader, target: Connection, onKey: (phase: string, done: number) => void) {
    this.#etcd = etcd;
    this.#target = target;
    this.#onKey = onKey;
  }

  async copy({ entries }: EtcdSnapshot): Promise<void> {
    let [batch, bytes, done] = [[] as EtcdEntry[], 0, 0];
    for await (const entry of entries) {
      checkFits(entry);
      const size = entry.key.length + entry.value.length;
      if (batch.length === limits.maxTxnOperations || bytes + size > maxBatchBytes) {
        await this.#write(batch);
        [batch, bytes] = [[], 0];
      }
      batch.push(entry);
      bytes += size;
      this.#onKey('copying', ++done);
    }
    await this.#write(batch);
  }

  /**
   * Compares etcd's current keys with Conclave's, and counts the keys and leases that both have. Throws unless the end
   * of a lease explains every difference from `copiedRevision`.
   */
  async verify(current: EtcdSnapshot, selector: Selector, copiedRevision: number): Promise<Verified> {
    const { call, client } = this.#target;
    const copies = client.list(selector, call)[Symbol.asyncIterator]();
    const nextCopy = async (): Promise<Entry | undefined> => (await copies.next()).value;
    const originals = new Map([...this.#leases].map(([original, copy]) => [copy, original]));
    const checkRemoved = async ({ keyBytes, lease }: Entry): Promise<void> => {
      const original = lease === null ? undefined : originals.get(lease);
      if (original === undefined || (await this.#etcd.secondsLeft(original)) !== null)
        throw difference(keyBytes, 'was deleted in etcd or written in Conclave');
    };
    const leases = new Set<number>();
    let [copy, keys] = [await nextCopy(), 0];
    for await (const { key, lease, mod_revision, value } of current.entries) {
      for (; copy !== undefined && key.compare(copy.keyBytes) > 0; copy = await nextCopy()) await checkRemoved(copy);
      if (Number(mod_revision) > copiedRevision) throw difference(key, 'was written in etcd');
      if (copy === undefined || !key.equals(copy.keyBytes)) {
        if (!(await this.#hasEnded(lease))) throw difference(key, 'was deleted in Conclave');
        continue;
      }
      if (!value.equals(copy.value) || copy.lease !== (this.#leases.get(lease) ?? null))
        throw difference(key, 'was written in Conclave');
      if (copy.lease !== null) leases.add(copy.lease);
      this.#onKey('verifying', ++keys);
      copy = await nextCopy();
    }
    for (; copy !== undefined; copy = await nextCopy()) await checkRemoved(copy);
    return { keys, leases: leases.size };
  }

  /** Writes the entries in one transaction, except those whose lease has ended. */
  async #write(batch: readonly EtcdEntry[]): Promise<void> {
    const { call, client } = this.#target;
    const used = [...new Set(batch.map(({ lease }) => lease))].filter((lease) => lease !== noLease);
    await Promise.all(used.filter((lease) => !this.#leases.has(lease)).map(async (lease) => this.#copyLease(lease)));
    const live = batch.filter(({ lease }) => this.#leases.get(lease) !== null);
    if (live.length === 0) return;
    const then = live.map(({ key, lease, value }) => ({
      put: key,
      value,
      ...given({ lease: this.#leases.get(lease) }),
    }));
    try {
      await client.txn({ then }, call);
    } catch (error) {
      if (!ConclaveError.is(error, 'NOT_FOUND')) throw error;
      await Promise.all(used.map(async (lease) => this.#hasEnded(lease)));
      // Each attempt must have fewer keys than the last.
      if (live.every(({ lease }) => this.#leases.get(lease) !== null)) throw error;
      await this.#write(live);
    }
  }

  async #copyLease(lease: string): Promise<void> {
    const { call, client } = this.#target;
    const seconds = await this.#etcd.secondsLeft(lease);
    if (seconds === null) return void this.#leases.set(lease, null);
    // etcd rounds down, and the copy must not end first.
    const ttlMs = Math.min((seconds + 1) * 1_000, limits.maxLeaseTtlMs);
    this.#leases.set(lease, await grantLease(client, { ...call, ttlMs }));
  }

  /** Returns whether the copy of a lease has ended, and remembers that. */
  async #hasEnded(lease: string): Promise<boolean> {
    const { call, client } = this.#target;
    const copy = this.#leases.get(lease);
    if (typeof copy === 'number' && (await describeLease(client, copy, call)) === null) this.#leases.set(lease, null);
    return this.#leases.get(lease) === null;
  }
}

export interface Verified {
  readonly keys: number;
  readonly leases: number;
}

function checkFits({ key, value }: EtcdEntry): void {
  const { maxKeyBytes, maxValueBytes } = limits;
  const refuse = (problem: string): never => {
    throw new ConclaveError('TOO_LARGE', `cannot import ${formatKey(key.subarray(0, 256))}: ${problem}`);
  };
  if (key[0] === 0) throw new NegativeResult(`cannot import ${formatKey(key)}: a key cannot start with 0x00`);
  if (key.length > maxKeyBytes) refuse(`the key has ${key.length} bytes, the limit is ${maxKeyBytes}`);
  if (value.length > maxValueBytes) refuse(`the value has ${value.length} bytes, the limit is ${maxValueBytes}`);
}

function difference(key: Uint8Array, change: string): NegativeResult {
  return new NegativeResult(`${formatKey(key)} ${change} during the import. Stop all writers`);
}
