// The cluster under test: three processes with TLS, access rules and the smallest memory budget.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSecureContext, type SecureContext } from 'node:tls';
import { type Client, ConclaveError, connect, revokeLease } from '@conclave/client';
import { createToken, listLeases, setRole } from '@conclave/client/admin';
import { perform } from '@conclave/client/internal';
import type { RuleChange } from '@conclave/protocol';
import { adminSocketPath, createAuthority, issueCertificate } from '@conclave/server';
import { residentMemory } from '../attacks/resident-memory.ts';
import { Child } from '../processes/child.ts';
import { conclaveArguments } from '../processes/conclave-program.ts';
import { waitTimeoutMs } from '../processes/process-cluster.ts';
import { stablePorts } from '../processes/stable-ports.ts';
import { temporaryDirectory } from '../processes/temporary-directory.ts';

const budgetMib = 512;
const memberIds = [1, 2, 3];

const everyLock = ['locks', 'semaphores', 'elections'].map((kind) => `${kind} read,hold,revoke *`);
/** The grants of each principal. */
const roles: Readonly<Record<string, readonly string[]>> = {
  user: ['keys read,write *', ...everyLock, 'cluster read'],
  peer: ['keys read,write *', ...everyLock, 'sessions read'],
  guest: ['keys write fuzz/a', 'keys read fuzz/b', 'locks hold a'],
  root: ['admin'],
  bystander: ['keys write bystander'],
};

/** Resident memory says little about leaks, because allocators keep what was freed. So a member reports on a signal. */
const memoryReporter = `
  let reports = 0;
  process.on('SIGURG', () => {
    gc();
    gc();
    const { external, heapUsed } = process.memoryUsage();
    console.log(++reports, external + heapUsed);
  });`;

export class FuzzedMember {
  readonly id: number;
  readonly port: number;
  readonly child: Child;
  #reports = 0;
  #lastReport: Promise<unknown> = Promise.resolve();

  constructor(id: number, port: number, args: readonly string[]) {
    this.id = id;
    this.port = port;
    this.child = new Child([
      '--expose-gc',
      `--import=data:text/javascript,${encodeURIComponent(memoryReporter)}`,
      ...args,
    ]);
  }

  /** Returns the size of the member's objects and buffers after a garbage collection. */
  async liveBytes(): Promise<number> {
    // Signals that overlap would merge.
    const report = this.#lastReport.then(async () => {
      this.child.signal('SIGURG');
      return this.child.line(new RegExp(`^${++this.#reports} `), waitTimeoutMs);
    });
    this.#lastReport = report;
    return Number((await report).split(' ')[1]);
  }

  /** Returns what is wrong with the process, or `null`. It logs only errors. */
  findProblem(): string | null {
    const { child, id } = this;
    const errors = child.lines.filter(({ stream }) => stream === 'stderr').map(({ text }) => `\n  ${text}`);
    if (child.end !== undefined)
      return `member ${id} exited with ${child.end.signal ?? child.end.code}:${errors.join('')}`;
    if (errors.length > 0) return `member ${id} logged an error:${errors.join('')}`;
    const mib = this.peakMib;
    return mib > budgetMib ? `member ${id} took ${mib} MiB, but its budget is ${budgetMib} MiB` : null;
  }

  /** The highest resident memory so far, or 0 once the process is gone. */
  get peakMib(): number {
    try {
      return Math.round(residentMemory(this.child.pid).peakBytes / 2 ** 20);
    } catch {
      return 0;
    }
  }
}

export class FuzzedCluster implements AsyncDisposable {
  readonly members: FuzzedMember[] = [];
  /** Another tree may encode some operations and results differently. */
  readonly isOfThisTree: boolean;
  readonly trust: SecureContext;
  readonly ca: string;
  readonly #directory = temporaryDirectory();
  readonly #tokens = new Map<string, string>();

  private constructor(ca: string, isOfThisTree: boolean) {
    this.isOfThisTree = isOfThisTree;
    this.ca = ca;
    this.trust = createSecureContext({ ca });
  }

  /** `program` is the path of a `conclave.js`, or `null` for the one of this tree. */
  static async start(program: string | null): Promise<FuzzedCluster> {
    const authority = await createAuthority('fuzz', 365);
    const { cert, key } = await issueCertificate(authority, ['127.0.0.1'], 365);
    const ports = await stablePorts(2 * memberIds.length);
    const cluster = new FuzzedCluster(authority.cert, program === null);
    const path = (name: string): string => join(cluster.#directory.path, name);
    writeFileSync(path('tls.crt'), cert);
    writeFileSync(path('tls.key'), key, { mode: 0o600 });
    const flags = [
      memberIds.map((id) => `--member=${id}=wss://127.0.0.1:${ports[2 * id - 2]},wss://127.0.0.1:${ports[2 * id - 1]}`),
      ['--cluster=fuzz', '--etcd', '--enforce-access', `--tls-cert=${path('tls.crt')}`, `--tls-key=${path('tls.key')}`],
      // The election timeout is far above the delays of a busy machine.
      ['--election-timeout=3s', `--memory-budget=${budgetMib}MiB`, '--log-level=error'],
    ].flat();
    for (const id of memberIds) {
      const args = ['server', `--id=${id}`, `--data=${path(`${id}`)}`, ...flags];
      cluster.members.push(
        new FuzzedMember(id, ports[2 * id - 2] ?? 0, program === null ? conclaveArguments(args) : [program, ...args]),
      );
    }
    return cluster;
  }

  tokenOf(principal: string): string {
    return this.#tokens.get(principal) ?? '';
  }

  /** Undoes what the fuzzer has stored and configured, and issues new tokens. Returns the Raft term. */
  async reset(hasQuotas: boolean): Promise<number> {
    const socket = adminSocketPath(join(this.#directory.path, '1'));
    await using host = await connect({ endpoints: [`unix:${socket}`], timeoutMs: 2 * waitTimeoutMs });
    await clearRules(host);
    if (hasQuotas) await clearQuotas(host);
    for (const [name, grants] of Object.entries(roles)) {
      await setRole(host, name, grants);
      this.#tokens.set(name, (await createToken(host, name, { roles: [name] })).token);
    }
    await clearData(host);
    const { revision, term } = await host.status();
    await perform(host, { type: 'compact', revision, keepExtended: false }).catch(allow('COMPACTED'));
    return term;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.members.map(async ({ child }) => child[Symbol.asyncDispose]()));
    this.#directory[Symbol.dispose]();
  }
}

async function clearRules(host: Client): Promise<void> {
  const rules = await perform(host, { type: 'rules' });
  const changes: RuleChange[] = [
    { type: 'modeSet', mode: 'enforce' },
    ...rules.issuers.map(({ name }) => ({ type: 'issuerDelete', name }) as const),
    ...rules.blocked.map((principal) => ({ type: 'blockSet', principal, blocked: false }) as const),
    ...rules.principals.map(({ name }) => ({ type: 'principalDelete', name }) as const),
    ...rules.roles.map(({ name }) => ({ type: 'roleDelete', name }) as const),
  ];
  for (const change of changes) await perform(host, { type: 'rulesSet', changes: [change], ifIndex: null });
}

async function clearQuotas(host: Client): Promise<void> {
  const { cluster, prefixes, principals } = await perform(host, { type: 'quotas', principal: null });
  const none = { type: 'quotaSet', prefixes: [], principals: [], cluster: [] } as const;
  await Promise.all([
    perform(host, { ...none, cluster: cluster.map((quota) => ({ ...quota, limit: null })) }),
    ...prefixes.map(async (quota) => perform(host, { ...none, prefixes: [{ ...quota, limit: null }] })),
    ...principals.map(async (quota) => perform(host, { ...none, principals: [{ ...quota, limit: null }] })),
  ]);
}

/** A managed document with an open release cannot be deleted, and stays. */
async function clearData(host: Client): Promise<void> {
  const deletions: Promise<unknown>[] = [];
  for await (const { id, owner } of listLeases(host))
    if (Object.hasOwn(roles, owner ?? '')) deletions.push(revokeLease(host, id));
  for await (const { keyBytes } of host.list({ prefix: '' }, { keysOnly: true })) {
    deletions.push(host.delete(keyBytes).catch(allow('POLICY_VIOLATION')));
  }
  await Promise.all(deletions);
}

function allow(code: ConclaveError['code']): (error: unknown) => void {
  return (error) => {
    if (!(error instanceof ConclaveError && error.code === code)) throw error;
  };
}
