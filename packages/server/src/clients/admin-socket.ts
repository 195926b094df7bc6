// The Unix socket in a member's data directory. The directory's mode, 0700, is its authentication. On Windows it
// is a named pipe, to which only its creator and administrators can write.
import { createHash } from 'node:crypto';
import { mkdtempSync, symlinkSync } from 'node:fs';
import { chmod, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { temporaryPath } from '@conclave/files/output';
import type { Logger } from 'pino';
import type { ClientListener } from './client-listener.ts';

const isWindows = process.platform === 'win32';
const socketName = 'admin.sock';
/** The limit of macOS. Linux allows 107. Node.js silently truncates a longer path, which leads out of the directory. */
const maxPathBytes = 103;

/** Private temporary folders with a symbolic link named `data`, by the data directory that it leads to. */
const shortcuts = new Map<string, string>();

/**
 * Returns the path of the admin socket of the member that runs in `directory`. A client that connects to the endpoint
 * `unix:PATH` has the `admin` role.
 *
 * If the path is too long for a socket, the result leads through a symbolic link that exists until this process exits.
 */
export function adminSocketPath(directory: string): string {
  const path = resolve(directory, socketName);
  if (isWindows) return String.raw`\\.\pipe\conclave-${createHash('sha256').update(path.toLowerCase()).digest('hex')}`;
  if (Buffer.byteLength(path) <= maxPathBytes) return path;
  const shortPath = join(shortcutTo(resolve(directory)), 'data', socketName);
  if (Buffer.byteLength(shortPath) <= maxPathBytes) return shortPath;
  throw new Error(`socket path ${path} has more than ${maxPathBytes} bytes: use a shorter data directory or $TMPDIR`);
}

function shortcutTo(directory: string): string {
  const known = shortcuts.get(directory);
  if (known !== undefined) return known;
  const folder = temporaryPath(mkdtempSync(join(tmpdir(), 'conclave-'))).path;
  shortcuts.set(directory, folder);
  symlinkSync(directory, join(folder, 'data'));
  return folder;
}

/**
 * Opens the socket. The caller must hold the directory's lock, so that an existing socket is left over from a crash.
 * A failure is only logged, because some file systems have no sockets and the member can serve without one.
 *
 * @internal Keeps the types of `ws`, which users may not have, out of the published declarations.
 */
export async function listenOnAdminSocket(listener: ClientListener, directory: string, log: Logger): Promise<void> {
  try {
    const path = adminSocketPath(directory);
    if (!isWindows) await rm(path, { force: true });
    await listener.listen({ path });
    if (!isWindows) await chmod(path, 0o600);
  } catch (error) {
    await listener.close();
    log.warn({ error: String(error) }, 'cannot open the admin socket: commands with --data will not work here');
  }
}
