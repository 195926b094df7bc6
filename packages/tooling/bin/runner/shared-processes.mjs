// Loading a package's sources takes a second of CPU time, far more than most tests need. Test files therefore share a
// process with others from the same package.
import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runsFromSource } from './bundled-tests.mjs';
import { isSlow } from './groups.mjs';

/** Packages whose tests start long-lived processes, or change signals, the environment or the working directory. */
const separatePackages = new Set(['cli', 'e2e']);
/** Limits the effect of a misbehaving file on others, and keeps both cores busy until the end. */
const maxFilesTogether = 16;

/**
 * node:test attributes a result to the file that defines the test. A file that runs a conformance suite needs its own
 * process, because its results would otherwise be attributed to the suite's file.
 */
const ownTest = /^test\(/m;
const conformanceSuite = /^conformance\(/m;
/** A top-level hook would apply to all files in the process. */
const topLevelHook = /^(before|after)(Each)?\(/m;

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
    if (separatePackages.has(packageOf(file)) || isSlow(relative(root, file))) return false;
    const text = readFileSync(file, 'utf8');
    return ownTest.test(text) && !conformanceSuite.test(text) && !topLevelHook.test(text);
  };
  const sharing = files.filter(canShare);
  const runs = files.filter((file) => !sharing.includes(file)).map((file) => ({ file, testFiles: [file] }));
  const nameOf = (file) => packageOf(file) + (runsFromSource(relative(root, file)) ? '-source' : '');
  for (const [name, packageFiles] of Map.groupBy(sharing, nameOf)) {
    const processes = Math.ceil(packageFiles.length / maxFilesTogether);
    for (let shard = 0; shard < processes; shard++) {
      // Distribute round-robin, because slow files tend to be neighbors.
      const testFiles = packageFiles.filter((_, i) => i % processes === shard);
      const file = join(folder, `${name}-${shard + 1}.test.mjs`);
      const imports = testFiles.map((testFile) => `import ${JSON.stringify(pathToFileURL(testFile).href)};`);
      writeFileSync(file, `${imports.join('\n')}\n`);
      runs.push({ file, testFiles });
    }
  }
  return runs;
}
