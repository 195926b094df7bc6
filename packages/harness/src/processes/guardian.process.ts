// Usage: guardian.process.ts FAMILY
//
// Reads `+PATH` and `-PATH` lines that register and unregister directories. The kernel closes stdin when the parent
// exits, even by SIGKILL. The guardian then kills the family and removes the registered directories.
import { rmSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { killFamily } from './family.ts';
import { unmountBelow } from './mounts.ts';
import { cgroupRoot, removeCgroup } from './remove-cgroup.ts';

const [family = ''] = process.argv.slice(2);
const directories = new Set<string>();

for await (const line of createInterface({ input: process.stdin })) {
  const path = line.slice(1);
  if (line.startsWith('+')) directories.add(path);
  else directories.delete(path);
}
await killFamily(family);
for (const path of directories) {
  unmountBelow(path);
  if (path.startsWith(`${cgroupRoot}/`)) await removeCgroup(path);
  else rmSync(path, { recursive: true, force: true, maxRetries: 3 });
}
