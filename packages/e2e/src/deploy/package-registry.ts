// Serves the packed packages of this working copy to npm, as the registry of the scope @conclave.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, join } from 'node:path';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { pack } from '../packaging/install.ts';

interface Release {
  readonly manifest: { readonly name: string; readonly version: string };
  readonly tarball: string;
}

export class PackageRegistry implements AsyncDisposable {
  readonly #directory = temporaryDirectory();
  readonly #server = createServer((request, response) => this.#respond(request, response));
  /** Oldest first. */
  readonly #releases: Release[] = [...pack(this.#directory.path).values()].map(readRelease);

  /** Returns the port, on 127.0.0.1. */
  async listen(): Promise<number> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return (this.#server.address() as AddressInfo).port;
  }

  /** Publishes a package's files again under another version, which becomes the latest. */
  republish(name: string, version: string): void {
    const { manifest, tarball } = this.#releases.find((release) => release.manifest.name === name)!;
    const cwd = join(this.#directory.path, version);
    mkdirSync(cwd);
    execFileSync('tar', ['--extract', '--file', tarball], { cwd });
    writeFileSync(join(cwd, 'package/package.json'), JSON.stringify({ ...manifest, version }));
    execFileSync('tar', ['--create', '--gzip', '--file', `${cwd}.tgz`, 'package'], { cwd });
    this.#releases.push(readRelease(`${cwd}.tgz`));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    this.#server.closeAllConnections();
    this.#directory[Symbol.dispose]();
  }

  #respond({ headers, url = '' }: IncomingMessage, response: ServerResponse): void {
    const name = decodeURIComponent(url.slice(1));
    const file = this.#releases.find(({ tarball }) => basename(tarball) === name);
    if (file !== undefined) return void response.end(readFileSync(file.tarball));
    const versions = this.#releases
      .filter(({ manifest }) => manifest.name === name)
      .map(({ manifest, tarball }) => ({
        ...manifest,
        dist: { tarball: `http://${headers.host}/${basename(tarball)}` },
      }));
    const packument = {
      name,
      'dist-tags': { latest: versions.at(-1)?.version },
      versions: Object.fromEntries(versions.map((one) => [one.version, one])),
    };
    response.writeHead(versions.length > 0 ? 200 : 404, { 'cache-control': 'no-store' }).end(JSON.stringify(packument));
  }
}

function readRelease(tarball: string): Release {
  const manifest = execFileSync('tar', ['--extract', '--to-stdout', '--file', tarball, 'package/package.json']);
  return { manifest: JSON.parse(String(manifest)) as Release['manifest'], tarball };
}
