import { run } from './command.mjs';
import { filesOf, readVersion } from './files.mjs';

const author = [
  '-c',
  'user.name=github-actions[bot]',
  '-c',
  'user.email=41898282+github-actions[bot]@users.noreply.github.com',
];

/** Pushes the tree that was tested. If the branch has moved since then, nothing is pushed and the release ends. */
export function pushTag(folder) {
  const tag = `v${readVersion(folder)}`;
  run('git', 'apply', '--index', '--allow-empty', filesOf(folder).patch);
  if (run('git', 'tag', '--list', tag) !== '') {
    const differences = run('git', 'diff', '--cached', '--stat', tag);
    if (differences !== '') throw new Error(`${tag} already exists with different contents:\n${differences}`);
    console.log(`${tag} is already pushed`);
    return;
  }
  run('git', ...author, 'commit', '--allow-empty', '--message', `Release ${tag}`);
  run('git', 'push', '--atomic', 'origin', 'HEAD', `HEAD:refs/tags/${tag}`);
  console.log(`pushed ${tag}`);
}
