import { readFileSync } from 'node:fs';
import { clientFlags } from './client.ts';
import { type Command, command } from './command-line/command.ts';
import type { FlagTable } from './command-line/flag.ts';
import { type CommandLine, findOperand, formatHelp, locate } from './command-line/parser.ts';
import { namespace } from './namespace.ts';

/**
 * The top-level commands, in help order. They load lazily because importing the server takes longer than most commands
 * take to run.
 */
const loaders: Readonly<Record<string, () => Promise<Command>>> = {
  dev: async () => (await import('./commands/dev.ts')).dev,
  server: async () => (await import('./commands/server.ts')).server,
  service: async () => (await import('./commands/service.ts')).service,
  cert: async () => (await import('./commands/cert.ts')).cert,
  member: async () => (await import('./commands/member.ts')).member,
  status: async () => (await import('./commands/status.ts')).status,
  check: async () => (await import('./commands/check.ts')).check,
  webhook: async () => (await import('./commands/webhook.ts')).webhook,
  cluster: async () => (await import('./commands/cluster.ts')).cluster,
  leader: async () => (await import('./commands/leader.ts')).leader,
  upgrade: async () => (await import('./commands/upgrade.ts')).upgrade,
  login: async () => (await import('./commands/login.ts')).login,
  logout: async () => (await import('./commands/login.ts')).logout,
  auth: async () => (await import('./commands/auth.ts')).auth,
  role: async () => (await import('./commands/auth/roles.ts')).role,
  principal: async () => (await import('./commands/auth/principals.ts')).principal,
  token: async () => (await import('./commands/auth/tokens.ts')).token,
  issuer: async () => (await import('./commands/auth/issuers.ts')).issuer,
  audit: async () => (await import('./commands/auth/audit.ts')).audit,
  quota: async () => (await import('./commands/quota.ts')).quota,
  put: async () => (await import('./commands/keys.ts')).put,
  get: async () => (await import('./commands/keys.ts')).get,
  list: async () => (await import('./commands/keys.ts')).list,
  delete: async () => (await import('./commands/keys.ts')).remove,
  watch: async () => (await import('./commands/watch.ts')).watch,
  config: async () => (await import('./commands/config.ts')).config,
  lock: async () => (await import('./commands/lock.ts')).lock,
  locks: async () => (await import('./commands/locks.ts')).locks,
  elect: async () => (await import('./commands/elect.ts')).elect,
  once: async () => (await import('./commands/once.ts')).once,
  jobs: async () => (await import('./commands/jobs.ts')).jobs,
  session: async () => (await import('./commands/session.ts')).session,
  lease: async () => (await import('./commands/lease.ts')).lease,
  snapshot: async () => (await import('./commands/snapshot.ts')).snapshot,
  'import-etcd': async () => (await import('./commands/import-etcd.ts')).importEtcd,
  compact: async () => (await import('./commands/compact.ts')).compact,
  data: async () => (await import('./commands/data.ts')).data,
  completion: async () => (await import('./commands/completion.ts')).completion(loadProgram),
  version: async () => version,
  help: async () => help,
};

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

/** Returns the command tree. If `name` is a top-level command, the tree contains only that one. */
export async function loadProgram(name = ''): Promise<Command> {
  const needed = Object.entries(loaders).filter(([key]) => key === name || !Object.hasOwn(loaders, name));
  return {
    summary: 'Run and operate a Conclave cluster.',
    details: ['Run `conclave <command> --help` for details.'],
    usage: '[global flags] <command> [flags]',
    flags: globalFlags,
    subcommands: Object.fromEntries(await Promise.all(needed.map(async ([key, load]) => [key, await load()]))),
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
