// Loading a package's sources takes a second of CPU time, far more than most tests need. Test files that start no
// processes therefore share a process with others from the same package.
import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Packages whose tests start no processes and do not change signals, the environment or the working directory. */
const sharingPackages = ['bench', 'client', 'core', 'load', 'member', 'protocol', 'state-machine', 'storage'];
/** Limits the effect of a misbehaving file on others, and keeps both cores busy until the end. */
const maxFilesTogether = 12;

/**
 * node:test attributes a result to the file that defines the test. A file that runs a conformance suite needs its own
 * process, because its results would otherwise be attributed to the suite's file.
 */
const ownTest = /^test\(/m;
const conformanceSuite = /^conformance\(/m;

/**
 * Groups `files` into test processes. For each shared process, writes a file of imports into `folder`.
 *
 * @param {readonly string[]} files
 * @param {string} root
 * @param {string} folder
 * @returns {import('./test-processes.mjs').TestRun[]}
 */
export function inSharedProcesses(files, root, folder) {
  const packageOf = (file) => relative(join(root, 'packages'), file).split(/[/\\]/)[0];
  const canShare = (file) => {
    if (!sharingPackages.includes(packageOf(file))) return false;
    const text = readFileSync(file, 'utf8');
    return ownTest.test(text) && !conformanceSuite.test(text);
  };
  const runs = files.filter((file) => !canShare(file)).map((file) => ({ file, testFiles: [file] }));
  for (const name of sharingPackages) {
    const packageFiles = files.filter((file) => packageOf(file) === name && canShare(file));
    const processes = Math.ceil(packageFiles.length / maxFilesTogether);
    for (let shard = 0; shard < processes; shard++) {
      // Distribute round-robin, because slow files tend to be neighbors.
      const testFiles = packageFiles.filter((_, i) => i % processes === shard);
      const file = join(folder, `${name}-${shard + 1}.test.mjs`);
      const imports = testFiles.map((testFile) => `await import(${JSON.stringify(pathToFileURL(testFile).href)});`);
      writeFileSync(file, `${imports.join('\n')}\n`);
      runs.push({ file, testFiles });
    }
  }
  return runs;
}
