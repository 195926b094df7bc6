import { withoutLineEnd } from '@conclave/config/internal';
import { credentialFile, pemFile } from '@conclave/files/input';
import { type Connection, clientFlags, parseCaFile, reason, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { given, parsed, text } from '../command-line/flag.ts';
import { EtcdImport } from '../etcd-import.ts';
import { NegativeResult, UsageError } from '../exit.ts';
import { readFlagFile } from '../input.ts';
import { formatCount, printError, quoteForShell, report, warnOnce } from '../output.ts';
import { withProgress } from '../progress-line.ts';
import { selectorFlags } from './keys.ts';

/** The default of the API server's `--etcd-prefix`. */
const kubernetesPrefix = '/registry/';

export const importEtcd: Command = command({
  summary: 'Copy keys and their leases from etcd.',
  details: [
    'Stop the writers first. The selected keys must not exist in Conclave yet. Exits with 1 if they do, or if either side',
    'changes during the import. --timeout applies to each request. See docs/etcd.md.',
  ],
  json: '{keys,leases,sourceRevision}',
  arguments: ['URL'],
  usage: 'URL (--prefix P | --all)',
  flags: {
    prefix: selectorFlags.prefix,
    all: selectorFlags.all,
    etcdCa: parsed('FILE', 'certificate authorities to trust for etcd', parseCaFile),
    etcdCert: parsed('FILE', 'client certificate for etcd', readPem),
    etcdKey: parsed('FILE', 'private key of that certificate', readPem),
    etcdUser: text('NAME', 'user in etcd'),
    etcdPasswordFile: parsed('FILE', 'file with the password of that user', (flag, path) =>
      readFlagFile(flag, path, credentialFile),
    ),
    reason,
    ...clientFlags,
  },
  async run(flags, url) {
    checkUrl(url);
    const { all, etcdCa: ca, etcdCert: cert, etcdKey: key, etcdUser: name, prefix = '' } = flags;
    const password = flags.etcdPasswordFile && withoutLineEnd(flags.etcdPasswordFile);
    if (all === (prefix !== '')) throw new UsageError('expected either --prefix P or --all');
    if ((cert === undefined) !== (key === undefined)) throw new UsageError('pass both --etcd-cert and --etcd-key');
    if ((name === undefined) !== (password === undefined))
      throw new UsageError('pass both --etcd-user and --etcd-password-file');
    if ((ca ?? cert) !== undefined && url.startsWith('http:'))
      throw new UsageError(`--etcd-ca and --etcd-cert require an https:// URL, got ${url}`);
    const user = name === undefined || password === undefined ? null : { name, password };
    const selector = all ? ({ all } as const) : { prefix };
    const remedy = `\`conclave delete ${all ? '--all' : `--prefix ${quoteForShell(prefix)}`} --in-batches\``;
    const { EtcdReader } = await import('@conclave/etcd/reader');

    const work = async (target: Connection): Promise<void> => {
      const { count, revision } = await target.client.list(selector, { ...target.call, countOnly: true });
      if (count > 0) {
        const advice = `If an unfinished import left them, remove them with ${remedy}`;
        throw new NegativeResult(`Conclave already has ${formatCount(count, 'key')} there. ${advice}`);
      }
      using etcd = new EtcdReader({ url, tls: given({ ca, cert, key }), user, timeoutMs: target.call.timeoutMs });
      const source = await etcd.snapshot(prefix);
      if (source.count === 0) throw new NegativeResult(`etcd has no keys${all ? '' : ` that start with ${prefix}`}`);
      if (revision < source.revision) {
        const regression = `revisions go back from ${source.revision} to ${revision}`;
        const isOfKubernetes = kubernetesPrefix.startsWith(prefix)
          ? (await etcd.snapshot(kubernetesPrefix)).count > 0
          : prefix.startsWith(kubernetesPrefix);
        if (isOfKubernetes) {
          const advice = "Advance Conclave's revision first: see docs/etcd.md#move-kubernetes";
          throw new NegativeResult(`nothing was imported: ${regression}, so Kubernetes would miss changes. ${advice}`);
        }
        warnOnce(`${regression}, so restart every program that remembers one`);
      }
      const { keys, leases } = await withProgress(flags, async (onProgress) => {
        const onKey = (phase: string, done: number) =>
          onProgress?.({ phase, done, total: source.count, unit: 'entries' });
        const transfer = new EtcdImport(etcd, target, onKey);
        await transfer.copy(source);
        return transfer.verify(await etcd.snapshot(prefix), selector, source.revision);
      }).catch((error: unknown) => {
        printError(`conclave import-etcd: the copy is incomplete. Before you try again, run ${remedy}`);
        throw error;
      });
      const summary = `imported and verified ${formatCount(keys, 'key')} and ${formatCount(leases, 'lease')}`;
      report(flags, { keys, leases, sourceRevision: source.revision }, summary);
    };
    // A session has no limit on its writes, unlike idempotency keys.
    await withClient(flags, work, {});
  },
});

function checkUrl(url: string): void {
  // The URL is left out, because it may contain a secret.
  if (url.includes('@')) throw new UsageError('URL must not contain credentials: use --etcd-user');
  if (/^https?:\/\/[^,]+$/.test(url) && URL.canParse(url)) return;
  throw new UsageError(`URL must be one client URL of etcd, such as https://etcd1:2379, got ${JSON.stringify(url)}`);
}

function readPem(flag: string, path: string): string {
  return readFlagFile(flag, path, pemFile);
}
