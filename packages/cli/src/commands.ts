import type { Command } from './command.ts';

/**
 * The command registry, in help order. Commands load lazily because importing the server takes longer than most
 * commands take to run.
 */
const loaders: Readonly<Record<string, () => Promise<Command>>> = {
  dev: async () => (await import('./commands/dev.ts')).dev,
  server: async () => (await import('./commands/server.ts')).server,
  certs: async () => (await import('./commands/certs.ts')).certs,
  member: async () => (await import('./commands/member.ts')).member,
  status: async () => (await import('./commands/status.ts')).status,
  check: async () => (await import('./commands/check.ts')).check,
  cluster: async () => (await import('./commands/cluster.ts')).cluster,
  leader: async () => (await import('./commands/leader.ts')).leader,
  auth: async () => (await import('./commands/auth.ts')).auth,
  quota: async () => (await import('./commands/quota.ts')).quota,
  put: async () => (await import('./commands/keys.ts')).put,
  get: async () => (await import('./commands/keys.ts')).get,
  list: async () => (await import('./commands/keys.ts')).list,
  delete: async () => (await import('./commands/keys.ts')).remove,
  watch: async () => (await import('./commands/watch.ts')).watch,
  config: async () => (await import('./commands/config.ts')).config,
  lock: async () => (await import('./commands/lock.ts')).lock,
  elect: async () => (await import('./commands/elect.ts')).elect,
  once: async () => (await import('./commands/once.ts')).once,
  session: async () => (await import('./commands/session.ts')).session,
  lease: async () => (await import('./commands/lease.ts')).lease,
  snapshot: async () => (await import('./commands/snapshot.ts')).snapshot,
  compact: async () => (await import('./commands/compact.ts')).compact,
  data: async () => (await import('./commands/data.ts')).data,
  bench: async () => (await import('./commands/bench.ts')).bench,
  completion: async () => (await import('./commands/completion.ts')).completion(allCommands),
};

export async function loadCommand(name: string): Promise<Command | null> {
  return Object.hasOwn(loaders, name) ? ((await loaders[name]?.()) ?? null) : null;
}

export async function allCommands(): Promise<readonly Command[]> {
  return Promise.all(Object.values(loaders).map(async (load) => load()));
}
