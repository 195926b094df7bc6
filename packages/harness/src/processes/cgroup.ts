// A new cgroup that is removed with all its descendants, even if the test is killed. No existing cgroup is changed.
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { Child, type ChildOptions } from './child.ts';
import { guardDirectory, releaseDirectory } from './guardian.ts';
import { cgroupRoot, removeCgroup } from './remove-cgroup.ts';

/** On a busy machine, all processes of a cgroup together would otherwise get the CPU time of one. */
const weightInProcesses = 4;

export class Cgroup implements AsyncDisposable {
  /** Its folder in each hierarchy. cgroup v2 has only one. */
  readonly paths: readonly string[];

  constructor() {
    const name = `conclave-test-${randomUUID()}`;
    this.paths = findParents().map((parent) => join(parent, name));
    for (const path of this.paths) {
      guardDirectory(path);
      mkdirSync(path);
      configure(path);
    }
  }

  /** Limits the memory of its processes, as a container without swap does. */
  limitMemory(bytes: number): void {
    const limits = {
      'memory.limit_in_bytes': bytes,
      'memory.swappiness': 0,
      'memory.max': bytes,
      'memory.swap.max': 0,
    };
    for (const path of this.paths)
      for (const [file, value] of Object.entries(limits))
        if (existsSync(join(path, file))) writeFileSync(join(path, file), `${value}`);
  }

  /** Moves a running process into it. */
  add(pid: number): void {
    for (const path of this.paths) writeFileSync(join(path, 'cgroup.procs'), `${pid}`);
  }

  /** Starts Node.js inside it, so that V8 sees the memory limit. */
  spawn(args: readonly string[], options: ChildOptions = {}): Child {
    const enter = this.paths.map((path) => `echo $$ > '${path}/cgroup.procs'`).join('; ');
    return new Child(['-ec', `${enter}; exec "$@"`, 'sh', process.execPath, ...args], { ...options, program: 'sh' });
  }

  /** Its processes must have been killed. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const path of this.paths) {
      await removeCgroup(path);
      releaseDirectory(path);
    }
  }
}

function configure(path: string): void {
  const set = (file: string, value: () => string): void => {
    if (existsSync(join(path, file))) writeFileSync(join(path, file), value());
  };
  set('cpu.shares', () => `${1_024 * weightInProcesses}`);
  set('cpu.weight', () => `${100 * weightInProcesses}`);
  // A cpuset of cgroup v1 starts empty, and accepts no process until it has CPUs and memory.
  if (!existsSync(join(path, 'tasks'))) return;
  for (const file of ['cpuset.cpus', 'cpuset.mems']) set(file, () => readFileSync(join(path, '..', file), 'utf8'));
}

function findParents(): string[] {
  const mounts = readTable('/proc/self/mountinfo', ' ').filter((fields) => fields[4]?.startsWith(cgroupRoot));
  return readTable('/proc/self/cgroup', ':').flatMap(([, controllers = '', path = '']) => {
    const [controller = ''] = controllers.split(',');
    const mount = mounts.find((fields) =>
      controller === '' ? fields.at(-3) === 'cgroup2' : fields.at(-1)?.split(',').includes(controller),
    );
    if (mount === undefined) return [];
    const [mountedPath = '', mountPoint = ''] = mount.slice(3);
    const own = join(mountPoint, relative(mountedPath, path));
    return mountPoint === cgroupRoot ? findDelegatingAncestor(own) : own;
  });
}

/** In cgroup v2, a cgroup with processes cannot pass controllers on. The new one then becomes its sibling. */
function findDelegatingAncestor(own: string): string {
  for (let path = own; path.startsWith(cgroupRoot); path = dirname(path))
    if (/\bmemory\b/.test(readFileSync(join(path, 'cgroup.subtree_control'), 'utf8'))) return path;
  throw new Error(`neither ${own} nor a cgroup above it has the memory controller in cgroup.subtree_control`);
}

function readTable(path: string, separator: string): string[][] {
  return readFileSync(path, 'utf8')
    .trim()
    .split('\n')
    .map((line) => line.split(separator));
}
