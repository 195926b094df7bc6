import { readFileSync } from 'node:fs';
import { clientFlags } from './client.ts';
import { type Command, command } from './command-line/command.ts';
import type { FlagTable } from './command-line/flag.ts';
import { type CommandLine, findOperand, formatHelp, locate } from './command-line/parser.ts';
import { namespace } from './namespace.ts';

/**
 * The top-level commands by task, in help order. They load lazily because importing the server takes longer than most
 * commands take to run.
 */
const groups: Readonly<Record<string, Readonly<Record<string, () => Promise<Command>>>>> = {
  'Get started': {
    dev: async () => (await import('./commands/dev.ts')).dev,
    help: async () => help,
    version: async () => version,
    completion: async () => (await import('./commands/completion.ts')).completion(loadProgram),
  },
  'Read and write keys and configuration': {
    put: async () => (await import('./commands/keys.ts')).put,
    get: async () => (await import('./commands/keys.ts')).get,
    list: async () => (await import('./commands/keys.ts')).list,
    delete: async () => (await import('./commands/keys.ts')).remove,
    watch: async () => (await import('./commands/watch.ts')).watch,
    config: async () => (await import('./commands/config.ts')).config,
  },
  'Run a command on one machine at a time': {
    lock: async () => (await import('./commands/lock.ts')).lock,
    elect: async () => (await import('./commands/elect.ts')).elect,
    once: async () => (await import('./commands/once.ts')).once,
  },
  'Inspect locks, jobs and sessions': {
    locks: async () => (await import('./commands/locks.ts')).locks,
    jobs: async () => (await import('./commands/jobs.ts')).jobs,
    session: async () => (await import('./commands/session.ts')).session,
    lease: async () => (await import('./commands/lease.ts')).lease,
  },
  'Set up a cluster': {
    server: async () => (await import('./commands/server.ts')).server,
    service: async () => (await import('./commands/service.ts')).service,
    cert: async () => (await import('./commands/cert.ts')).cert,
    member: async () => (await import('./commands/member.ts')).member,
  },
  'Monitor and maintain a cluster': {
    status: async () => (await import('./commands/status.ts')).status,
    check: async () => (await import('./commands/check.ts')).check,
    timeline: async () => (await import('./commands/timeline.ts')).timeline,
    cluster: async () => (await import('./commands/cluster.ts')).cluster,
    leader: async () => (await import('./commands/leader.ts')).leader,
    upgrade: async () => (await import('./commands/upgrade.ts')).upgrade,
    quota: async () => (await import('./commands/quota.ts')).quota,
    compact: async () => (await import('./commands/compact.ts')).compact,
    webhook: async () => (await import('./commands/webhook.ts')).webhook,
  },
  'Control access': {
    login: async () => (await import('./commands/login.ts')).login,
    logout: async () => (await import('./commands/login.ts')).logout,
    auth: async () => (await import('./commands/auth.ts')).auth,
    namespace: async () => (await import('./commands/namespace.ts')).namespace,
    role: async () => (await import('./commands/auth/roles.ts')).role,
    principal: async () => (await import('./commands/auth/principals.ts')).principal,
    token: async () => (await import('./commands/auth/tokens.ts')).token,
    issuer: async () => (await import('./commands/auth/issuers.ts')).issuer,
    audit: async () => (await import('./commands/auth/audit.ts')).audit,
  },
  'Back up, restore and import': {
    snapshot: async () => (await import('./commands/snapshot.ts')).snapshot,
    data: async () => (await import('./commands/data.ts')).data,
    'import-etcd': async () => (await import('./commands/import-etcd.ts')).importEtcd,
  },
};

const loaders = Object.entries(groups).flatMap(([group, commands]) =>
  Object.entries(commands).map(([name, load]) => ({ group, name, load })),
);

const globalFlags: FlagTable = { ...clientFlags, namespace };

const version = command({
  summary: 'Print the version.',
  async run() {
    console.log(JSON.parse(readFileSync(new URL(import.meta.resolve('#package.json')), 'utf8')).version);
  },
});

const help = command({
  summary: 'Show the help of a command.',
  arguments: ['[COMMAND…]'],
  mayBeEmpty: '[COMMAND…]',
  run: async (_flags, path) => console.log(formatHelp(await locateCommand(path))),
});

/** Returns the command tree. If `word` is a top-level command, the tree contains only that one. */
export async function loadProgram(word = ''): Promise<Command> {
  const named = loaders.filter(({ name }) => name === word);
  const needed = named.length > 0 ? named : loaders;
  const loaded = await Promise.all(needed.map(async ({ group, load, name }) => [name, { ...(await load()), group }]));
  return {
    summary: 'Run and operate a Conclave cluster.',
    details: ['Run `conclave <command> --help` for details.'],
    usage: '[global flags] <command> [flags]',
    flags: globalFlags,
    subcommands: Object.fromEntries(loaded),
  };
}

/** Finds and loads the command that the words name. `--help` and `--version` stand for commands. */
export async function locateCommand(words: readonly string[]): Promise<CommandLine> {
  const index = findOperand(words, [globalFlags]);
  if (words[index] === '--version') return locateCommand(words.with(index, 'version'));
  const own = words.includes('--') ? words.slice(0, words.indexOf('--')) : words;
  const others = own.filter((word) => word !== '--help' && word !== '-h');
  if (words[index] !== 'help' && others.length === own.length) return locate(await loadProgram(words[index]), words);
  // Everything else on the line, including flags, only selects the command to describe.
  const topic = words[index] === 'help' ? others.toSpliced(index, 1) : others;
  return locate(await loadProgram('help'), ['help', '--', ...topic]);
}
