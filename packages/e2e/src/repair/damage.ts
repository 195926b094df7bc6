// The kinds of damage in the table of docs/internals/durability.md, applied to the directory of a real member.
import { createHash } from 'node:crypto';
import { cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

export interface Damage {
  /** A row of the table, such as `log/N.ldb`. */
  readonly file: string;
  /** A column of the table. */
  readonly kind: string;
  readonly position?: (typeof positions)[number];
}

const positions = ['start', 'middle', 'end'] as const;
const positionalKinds = new Set(['truncated', 'flipped', 'zeroed']);
const harmless = new Set(['intact', 'replayed', '—']);
const zeroedBytes = 4_096;

/** Returns every damage with which, according to the table, a member does not start. */
export function documentedDamage(): Damage[] {
  const page = readFileSync(join(import.meta.dirname, '../../../../docs/internals/durability.md'), 'utf8');
  const table = /<!-- outcomes:.*\n([^<]*)\n<!-- end/.exec(page)?.[1] ?? '';
  const [[, ...kinds] = [], , ...rows] = table.split('\n').map((line) => line.slice(2, -2).split(' | '));
  return rows.flatMap(([name = '', ...cells]) =>
    kinds.flatMap((kind, column) => {
      const file = name.replaceAll('`', '').replace('state-1', 'state');
      const outcomes = cells[column]?.split(', ') ?? [];
      const variants = positionalKinds.has(kind) ? positions.map((position) => ({ position })) : [{}];
      const fatal = variants.filter((_, index) => !harmless.has(outcomes[index] ?? outcomes[0] ?? ''));
      return fatal.map((variant) => ({ file, kind, ...variant }));
    }),
  );
}

export function describeDamage({ file, kind, position }: Damage): string {
  return `${file} ${kind}${position === undefined ? '' : ` at its ${position}`}`;
}

/** Returns the path of the newest file of this kind that is not empty, or `null`. */
export function findFile(directory: string, file: string): string | null {
  const pattern = new RegExp(`^${basename(file).replace(/\bN\b/, '\\d+')}$`);
  const folder = join(directory, dirname(file));
  const paths = readdirSync(folder)
    .filter((name) => pattern.test(name))
    .map((name) => join(folder, name));
  return paths.toSorted().findLast((path) => (statSync(path, { throwIfNoEntry: false })?.size ?? 0) > 0) ?? null;
}

/** `source` is the directory of the other member or the older copy, for the kinds that need one. */
export function applyDamage(
  directory: string,
  { file, kind, position = 'middle' }: Damage,
  source: string = directory,
): void {
  const [path, replacement] = [findFile(directory, file), findFile(source, file)];
  if (path === null || replacement === null) throw new Error(`there is no ${file} in ${directory} or ${source}`);
  if (kind === 'deleted') return rmSync(path);
  const bytes = readFileSync(replacement);
  const last = Math.max(0, bytes.length - (kind === 'zeroed' ? zeroedBytes : 1));
  const offset = { start: 0, middle: Math.floor(bytes.length / 2), end: last }[position];
  if (kind === 'flipped') bytes.writeUInt8(bytes.readUInt8(offset) ^ 0x55, offset);
  if (kind === 'zeroed') bytes.fill(0, offset, Math.min(bytes.length, offset + zeroedBytes));
  writeFileSync(path, kind === 'truncated' ? bytes.subarray(0, offset) : bytes);
}

/** Copies the directory of a stopped member, without the files that hold no data. */
export function copyDirectory(directory: string, copy: string): string {
  cpSync(directory, copy, { recursive: true, filter: (path) => !/(?:\.sock|reserve)$/.test(path) });
  return copy;
}

/** Returns the hash of each file that holds data. LevelDB starts a new text log even when it fails to open. */
export function hashFiles(directory: string): Record<string, string> {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(
    (name) => statSync(join(directory, name)).isFile() && !/(?:LOG|LOG\.old|reserve)$/.test(name),
  );
  const hash = (name: string): string =>
    createHash('sha256')
      .update(readFileSync(join(directory, name)))
      .digest('hex');
  return Object.fromEntries(names.map((name) => [name, hash(name)]));
}
