import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Returns the directory of the dashboard's static files, or `undefined` if they have not been built. */
export function findDashboard(): string | undefined {
  const folder = join(fileURLToPath(import.meta.resolve('@conclave/dashboard/package.json')), '../dist');
  return existsSync(join(folder, 'index.html')) ? folder : undefined;
}
