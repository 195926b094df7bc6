import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { channelOf } from './channel.mjs';
import { lookUp, run } from './command.mjs';
import { readPackages } from './files.mjs';

/** Publishes the tarballs that the registry lacks. A version cannot be replaced, so all checks come first. */
export function publishPackages(folder) {
  const plan = readPackages(folder).map(({ manifest: { name, version }, tarball }) => {
    const id = `${name}@${version}`;
    // npm prints a single version without an array around it.
    const published = [view(name, 'versions') ?? []].flat();
    if (!published.includes(version)) return { id, tarball, tag: channelOf(version, published) };
    const ours = `sha512-${createHash('sha512').update(readFileSync(tarball)).digest('base64')}`;
    const [theirs] = [view(id, 'dist.integrity')].flat();
    if (theirs !== ours) throw new Error(`${id} is already published with different contents: ${theirs}, not ${ours}`);
    return { id, tarball, tag: null };
  });
  for (const { id, tag, tarball } of plan) {
    if (tag !== null) run('npm', 'publish', tarball, '--tag', tag);
    console.log(tag === null ? `${id} is already published` : `published ${id} as ${tag}`);
  }
}

function view(id, field) {
  return JSON.parse(lookUp(/\bE404\b/, 'npm', 'view', id, field, '--json', '--prefer-online'));
}
