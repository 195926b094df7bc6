import type { Client } from './client.ts';
import type { ClientCore } from './client-core.ts';
import { getCore } from './client-handle.ts';
import type { Cancel } from './environment.ts';

type Task = () => Promise<void>;

const tasksByCore = new WeakMap<ClientCore, Set<Task>>();

/** Makes `client.close()` run `task` first, while the client still works. The task must end soon and never reject. */
export function beforeClose(client: Client, task: Task): Cancel {
  const core = getCore(client);
  const tasks = tasksByCore.get(core) ?? wrapClose(core);
  tasks.add(task);
  return () => void tasks.delete(task);
}

/** `ClientCore` has no hook for this, so that applications without rollouts carry no code for it. */
function wrapClose(core: ClientCore): Set<Task> {
  const tasks = new Set<Task>();
  const close = core.close.bind(core);
  core.close = async () => {
    await Promise.all([...tasks].map(async (task) => task()));
    await close();
  };
  tasksByCore.set(core, tasks);
  return tasks;
}
