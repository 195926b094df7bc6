// A cluster of one process that reports what it really uses, and what it has charged for that.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { connect as connectTcp, type Socket } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect } from '@conclave/client';
import { createToken, setRole } from '@conclave/client/admin';
import { memoryBudgets, poolLimits } from '@conclave/member/src/admission/limits.ts';
import { putShare } from '@conclave/member/src/replication/state-capacity.ts';
import { type Operation, rangeQuery, type Welcome } from '@conclave/protocol';
import { adminSocketPath } from '@conclave/server/src/clients/admin-socket.ts';
import { createAuthority, issueCertificate, type KeyedCertificate } from '@conclave/server/src/tls/certificates.ts';
import { Child, type ChildOptions } from '../processes/child.ts';
import { conclaveArguments } from '../processes/conclave-program.ts';
import { waitTimeoutMs } from '../processes/process-cluster.ts';
import { stablePorts } from '../processes/stable-ports.ts';
import { temporaryDirectory } from '../processes/temporary-directory.ts';
import { waitFor } from '../processes/wait-for.ts';
import { NativeConnection } from './native-connection.ts';
import { storedKey, storedKeyCount } from './shape.ts';

export type Principal = 'root' | 'holder' | 'reader' | 'bystander';

const kinds = ['locks', 'semaphores', 'elections'];
const roles: Readonly<Record<Principal, readonly string[]>> = {
  root: ['admin'],
  holder: ['keys read *', ...kinds.map((kind) => `${kind} read,hold,revoke *`)],
  reader: ['keys read *', ...kinds.map((kind) => `${kind} read *`), 'sessions read', 'cluster read'],
  bystander: ['keys write bystander'],
};

export interface MemberOptions {
  /** The path of another tree's `conclave.js`. */
  readonly program?: string | undefined;
  /** Additional flags of Node.js. */
  readonly nodeFlags?: readonly string[];
  /** Additional flags of `conclave server`. The default sets the log level to `warn`. */
  readonly flags?: readonly string[];
  readonly process?: ChildOptions;
}

/** A turn of the event loop is measured in CPU time, so that other processes do not lengthen it. */
const reporter = `
  import { readFileSync } from 'node:fs';
  import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
  const cpuUs = ({ system, user } = process.cpuUsage()) => system + user;
  let [reports, tickUs, longestUs, timer] = [0, 0, 0, null];
  const tick = (nowUs = cpuUs()) => ([longestUs, tickUs] = [Math.max(longestUs, nowUs - tickUs), nowUs]);
  process.on('SIGWINCH', () => {
    tick();
    console.log(++reports, tickUs, longestUs);
    longestUs = 0;
    timer = timer ? clearInterval(timer) : setInterval(tick, 4);
  });
  process.on('SIGURG', () => {
    gc();
    const spaces = getHeapSpaceStatistics().filter((space) => !space.space_name.startsWith('code'));
    const { arrayBuffers } = process.memoryUsage();
    // The resident size would include the tables that LevelDB has mapped, which the kernel can drop.
    const anonymousBytes = 1024 * parseInt(readFileSync('/proc/self/status', 'latin1').split('RssAnon:')[1]);
    const nativeBytes = anonymousBytes - getHeapStatistics().total_physical_size - arrayBuffers;
    console.log(++reports, spaces.reduce((sum, space) => sum + space.space_used_size, arrayBuffers), nativeBytes);
  });`;

/** A single-threaded collection frees dead buffers at once. */
const reportingFlags = [
  '--expose-gc',
  '--single-threaded-gc',
  '--no-flush-bytecode',
  `--import=data:text/javascript,${encodeURIComponent(reporter)}`,
];

/** Makes glibc return all but small blocks to the system at once, so that the resident memory shows what is in use. */
const env = { MALLOC_MMAP_THRESHOLD_: '16384' };

const put = (key: string, bytes: number) =>
  ({
    type: 'put',
    key: Buffer.from(key),
    value: Buffer.alloc(bytes, 'v'),
    lease: null,
    returnPrevious: false,
  }) as const;
const deleteAll = { type: 'delete', range: { key: Buffer.of(1), end: Buffer.of() }, returnPrevious: false } as const;
/** A large entry that changes nothing. It empties Raft's log window, and starts a checkpoint. */
const flush: Operation = {
  type: 'txn',
  compares: [{ target: 'value', key: Buffer.from('absent'), relation: '=', operand: Buffer.alloc(2 ** 20) }],
  then: [deleteAll],
  else: [],
};

export interface Charge {
  /** The estimate of the state without its history. */
  readonly liveBytes: number;
  /** The estimate with history, and what the pools of memory count. */
  readonly totalBytes: number;
  readonly capacityBytes: number;
}

export class MeasuredMember implements AsyncDisposable {
  /** The revision of the stored keys. */
  revision = 1;
  readonly port: number;
  readonly peerPort: number;
  readonly child: Child;
  readonly #directory = temporaryDirectory();
  readonly #data = join(this.#directory.path, 'data');
  readonly #tokens = new Map<string, string>();
  #root!: NativeConnection;
  #reports = 0;

  private constructor(
    [port = 0, peerPort = 0]: readonly number[],
    { cert, key }: KeyedCertificate,
    { flags = ['--log-level=warn'], nodeFlags = [], process, program }: MemberOptions,
  ) {
    this.port = port;
    this.peerPort = peerPort;
    const pem = join(this.#directory.path, 'tls.pem');
    writeFileSync(pem, key + cert, { mode: 0o600 });
    const args = [
      ['server', '--id=1', '--cluster=amplify', `--member=1=ws://127.0.0.1:${port},ws://127.0.0.1:${peerPort}`],
      [`--tls-cert=${pem}`, `--tls-key=${pem}`, '--plaintext'],
      [`--data=${this.#data}`, '--etcd', '--enforce-access'],
      `--memory-budget=${memoryBudgets.min / 2 ** 20}MiB`,
      flags,
    ].flat();
    const command = program === undefined ? conclaveArguments(args) : [program, ...args];
    this.child = new Child([...reportingFlags, ...nodeFlags, ...command], { env, ...process });
  }

  static async start(options: MemberOptions): Promise<MeasuredMember> {
    const certificate = await issueCertificate(await createAuthority('amplify', 1), ['127.0.0.1'], 1);
    const member = new MeasuredMember(await stablePorts(2), certificate, options);
    try {
      await member.#setUp();
      return member;
    } catch (error) {
      await member[Symbol.asyncDispose]();
      throw error;
    }
  }

  async #setUp(): Promise<void> {
    const isReady = async (): Promise<boolean | undefined> =>
      (await this.get('/readyz').catch(() => null)) !== null || undefined;
    await waitFor(isReady, waitTimeoutMs, () => this.child.output(), 50);
    const endpoints = [`unix:${adminSocketPath(this.#data)}`];
    await using host = await connect({ endpoints, timeoutMs: waitTimeoutMs });
    for (const [name, grants] of Object.entries(roles)) {
      await setRole(host, name, grants);
      this.#tokens.set(name, (await createToken(host, name, { roles: [name] })).token);
    }
    this.#root = await NativeConnection.open(() => this.connect(), this.tokenOf('root'));
    await this.resetKeys();
    await this.charge();
  }

  get welcome(): Welcome {
    return this.#root.welcome;
  }

  /** The end of the log. */
  get output(): string {
    return this.child.output();
  }

  tokenOf(principal: Principal): string {
    return this.#tokens.get(principal) ?? '';
  }

  connect(): Socket {
    return connectTcp({ host: '127.0.0.1', port: this.port, noDelay: true }).on('error', () => {});
  }

  /** Returns the body, or `null` unless the status is 200. A shape can fill the port, so this has its own address. */
  async get(path: string): Promise<string | null> {
    const headers = { authorization: `Bearer ${this.tokenOf('root')}` };
    const localAddress = process.platform === 'linux' ? '127.0.0.2' : undefined;
    const request = get({ host: '127.0.0.1', port: this.port, path, headers, localAddress });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    const body = await text(response);
    return response.statusCode === 200 ? body : null;
  }

  /** Replaces all keys with those that shapes refer to. */
  async resetKeys(): Promise<void> {
    const then = Array.from({ length: storedKeyCount }, (_, i) => put(storedKey(i), i === 0 ? 65_536 : 256));
    const [deleted] = await this.#root.perform([deleteAll, { type: 'txn', compares: [], then, else: [] }]);
    if (deleted?.type === 'delete') this.revision = deleted.revision + 1;
  }

  /** Fills the value cache and the slabs, which nobody is charged for. They then no longer grow. */
  async fillCaches(): Promise<void> {
    const keys = Array.from({ length: 320 }, (_, i) => `cached/${i}`);
    await Promise.all(keys.map(async (key) => this.#root.perform([put(key, 65_536)])));
    const reads = keys.map((key) => rangeQuery({ key: Buffer.from(key), end: null }));
    await this.#root.perform(reads);
    await this.resetKeys();
    await this.#compact();
  }

  /** Waits for a write that changes nothing, and returns the revision. */
  async sync(): Promise<number> {
    const [result] = await this.#root.perform([{ ...deleteAll, range: { key: Buffer.from('absent'), end: null } }]);
    return result?.type === 'delete' ? result.revision : this.revision;
  }

  async #compact(): Promise<void> {
    await this.#root.perform([{ type: 'compact', revision: await this.sync(), keepExtended: false }]);
  }

  async charge(): Promise<Charge> {
    const lines = ((await this.get('/metrics')) ?? '').split('\n');
    const read = (series: string): number =>
      Number(lines.find((line) => line.startsWith(`${series} `))?.slice(series.length));
    const liveBytes = read('conclave_quota_used{resource="memory",name="state"}');
    if (Number.isNaN(liveBytes)) throw new Error(`the metrics have no estimate of the state: ${lines[0]}`);
    let totalBytes = read('conclave_quota_used{resource="memory",name="state and history"}');
    for (const [pool, { guaranteed, total }] of Object.entries(poolLimits(memoryBudgets.min))) {
      if (guaranteed !== undefined) totalBytes += total * read(`conclave_pool_used_ratio{pool="${pool}"}`);
    }
    const capacityBytes = read('conclave_quota_limit{resource="memory",name="state"}') / putShare;
    return { liveBytes, totalBytes, capacityBytes };
  }

  /** Collects garbage, and returns the memory inside and outside V8, and the charge. */
  async measure(): Promise<Charge & { readonly objectBytes: number; readonly nativeBytes: number }> {
    await this.#root.perform([flush]);
    // The decoders keep their last input.
    await this.sync();
    const charge = await this.charge();
    const [objectBytes = 0, nativeBytes = 0] = await this.#report('SIGURG');
    return { ...charge, objectBytes, nativeBytes };
  }

  /** Returns the CPU time that the member uses during `work`, and that of its longest turn. */
  async time(work: () => Promise<unknown>): Promise<{ readonly cpuUs: number; readonly longestUs: number }> {
    const [startUs = 0] = await this.#report('SIGWINCH');
    await work();
    const [endUs = 0, longestUs = 0] = await this.#report('SIGWINCH');
    return { cpuUs: endUs - startUs, longestUs };
  }

  /** Returns what another principal cannot do, or `null`. */
  async findRefusal(): Promise<string | null> {
    const socket = this.connect();
    const bystander = await NativeConnection.open(() => socket, this.tokenOf('bystander'));
    const [[written], [session]] = await Promise.all([
      bystander.perform([put('bystander', 1)]),
      bystander.openSessions(1),
    ]);
    if (session !== undefined) await bystander.perform([{ type: 'sessionClose', session: session.id, loss: null }]);
    socket.destroy();
    return [written ? '' : 'write', session ? '' : 'open a session'].filter(Boolean).join(' or ') || null;
  }

  async #report(signal: NodeJS.Signals): Promise<number[]> {
    this.child.signal(signal);
    return (await this.child.line(new RegExp(`^${++this.#reports} `), waitTimeoutMs)).split(' ').slice(1).map(Number);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using _directory = this.#directory;
    await this.child[Symbol.asyncDispose]();
  }
}
