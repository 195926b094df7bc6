// Remembers the inputs with which each test file last passed, so that `npm test` repeats only what a change
// can affect. Turbo's cache is too coarse for this: its unit is a package, with all packages that it depends on.
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../repository.mjs';

/** The lockfile, the manifests, the settings of the tools, and the scripts that run them affect every result. */
const commonInput = /^[^/]+\.(json|yaml)$|^packages\/[^/]+\/(package|tsconfig.*)\.json$|^packages\/tooling\/bin\//;

export class PassedBefore {
  #path = join(root, 'node_modules/.cache/passed/tests.json');
  #digests;
  /** The digest of the common inputs. */
  #common;
  /** The hash of each file when this was created. */
  #hashes;

  /** @param {readonly string[]} files All files of the repository. Paths are relative to its root. */
  constructor(files) {
    this.#digests = JSON.parse(read(this.#path) ?? '{}');
    this.#hashes = hashFiles(files);
    this.#common = digestOf(
      files.filter((file) => commonInput.test(file)),
      this.#hashes,
    );
  }

  /** Returns whether `item` has passed with exactly these inputs. */
  has(item, inputs) {
    return this.#digests[item] === this.#common + digestOf(inputs, this.#hashes);
  }

  /**
   * Saves the results of a run. An item whose inputs were edited during the run does not count as passed, because the
   * run may have seen either version.
   *
   * @param {readonly { item: string, inputs: readonly string[], hasPassed: boolean }[]} results
   */
  save(results) {
    const isEdited = ([file, latest]) => latest !== this.#hashes.get(file);
    const edited = [...hashFiles([...this.#hashes.keys()])].filter(isEdited).map(([file]) => file);
    for (const { hasPassed, inputs, item } of results) {
      const isCurrent = !edited.some((file) => commonInput.test(file) || inputs.includes(file));
      if (hasPassed && isCurrent) this.#digests[item] = this.#common + digestOf(inputs, this.#hashes);
      else delete this.#digests[item];
    }
    mkdirSync(dirname(this.#path), { recursive: true });
    writeFileSync(`${this.#path}.${process.pid}`, JSON.stringify(this.#digests));
    renameSync(`${this.#path}.${process.pid}`, this.#path);
  }
}

function digestOf(files, hashes) {
  return hash([process.version, ...files.map((file) => `${file} ${hashes.get(file)}`)].join('\n'));
}

function hashFiles(files) {
  return new Map(files.map((file) => [file, hash(read(join(root, file)) ?? '')]));
}

function hash(data) {
  return createHash('sha256').update(data).digest('base64');
}

/** Returns `null` if the file does not exist. */
function read(path) {
  try {
    return readFileSync(path);
  } catch (error) {
    if (error.code === 'ENOENT') return null;
    throw error;
  }
}
