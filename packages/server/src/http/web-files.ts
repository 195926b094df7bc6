import { createHash } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { extname, join, sep } from 'node:path';
import { promisify } from 'node:util';
import { brotliCompress, constants, gzip } from 'node:zlib';
import { OptionError } from '../config/options.ts';

/** The content encodings, best first. Browsers accept Brotli only over HTTPS and from localhost. */
export const encodings = ['br', 'gzip'] as const;

type Encoding = (typeof encodings)[number];

export interface WebFile {
  /** MIME type. */
  readonly type: string;
  readonly bytes: Buffer;
  /** Compresses the file on its first request, so that a member starts without that work. */
  readonly compressed: (encoding: Encoding) => Promise<Buffer>;
  readonly etag: string;
  /** Whether the name contains a content hash, so that the file can be cached forever. */
  readonly isImmutable: boolean;
}

const mimeTypes: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.woff2': 'font/woff2',
};
/** These limits keep a misconfigured path from loading a huge directory into memory. */
const maxFiles = 100;
const maxBytes = 8_388_608;
/** Where the bundler puts files with content hashes in their names. */
const hashedDirectory = '/assets/';

const compressors: Readonly<Record<Encoding, (bytes: Buffer) => Promise<Buffer>>> = {
  // The default quality of 11 would make the first request wait for about a second.
  br: async (bytes) => promisify(brotliCompress)(bytes, { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } }),
  gzip: async (bytes) => promisify(gzip)(bytes, { level: 9 }),
};

/**
 * Loads the built dashboard into memory, keyed by URL path. Requests never touch the file system, which rules out path
 * traversal. Rejects with OptionError if the directory is not a built dashboard.
 */
export async function readWebFiles(directory: string): Promise<ReadonlyMap<string, WebFile>> {
  const files = new Map<string, WebFile>();
  let remainingBytes = maxBytes;
  for (const name of await listFiles(directory)) {
    const type = mimeTypes[extname(name)];
    if (type === undefined) continue;
    const bytes = await readFile(join(directory, name));
    remainingBytes -= bytes.length;
    if (remainingBytes < 0) throw new OptionError(`dashboard directory ${directory} is larger than ${maxBytes} bytes`);
    const path = `/${name.replaceAll(sep, '/')}`;
    const digest = createHash('sha256').update(bytes).digest('base64url').slice(0, 22);
    const cache: Partial<Record<Encoding, Promise<Buffer>>> = {};
    const compressed: WebFile['compressed'] = async (encoding) => (cache[encoding] ??= compressors[encoding](bytes));
    const isImmutable = path.startsWith(hashedDirectory);
    files.set(path, { type, bytes, compressed, etag: `"${digest}"`, isImmutable });
  }
  const index = files.get('/index.html');
  if (index === undefined) throw new OptionError(`dashboard directory ${directory} has no index.html`);
  return files.set('/', index);
}

async function listFiles(directory: string): Promise<string[]> {
  let paths: string[];
  try {
    const entries = await readdir(directory, { recursive: true, withFileTypes: true });
    paths = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  } catch (error) {
    throw new OptionError(`dashboard directory ${directory} cannot be read`, { cause: error });
  }
  if (paths.length > maxFiles) {
    throw new OptionError(`dashboard directory ${directory} has ${paths.length} files, limit is ${maxFiles}`);
  }
  return paths.map((path) => path.slice(directory.length).replace(/^[/\\]/, ''));
}
