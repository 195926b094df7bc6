// Backups are encrypted in the age format (age-encryption.org/v1). The library is loaded on demand.
import { createReadStream } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { createDecrypter } from '@conclave/config/internal';
import { messageOf } from '@conclave/formats';
import { StorageError } from '@conclave/storage';
import { UsageError } from '../exit.ts';
import { readIdentityFile } from '../identity-file.ts';

const ageMagic = Buffer.from('age-encryption.org/');
/** Matches a header that is followed by at least a nonce and an authentication tag. */
const ageHeader = /^age-encryption\.org\/v1\n-> [ -~\n]+?\n--- ([A-Za-z\d+/]{43})\n.{32}/s;
/** Enough for more than 100 post-quantum recipients. */
const maxHeaderBytes = 262_144;

/** Yields the encrypted or decrypted bytes of a file. */
export type Cipher = (path: string) => AsyncIterable<Uint8Array>;

export async function encryptTo(recipients: readonly string[]): Promise<Cipher> {
  const encrypter = new (await import('age-encryption')).Encrypter();
  for (const recipient of recipients) {
    try {
      encrypter.addRecipient(recipient);
    } catch {
      const got = /^age1\w*$/.test(recipient) ? recipient : 'a value that is not shown, because it may be private';
      throw new UsageError(`--recipient must be a public key from \`age-keygen -y FILE\`, got ${got}`);
    }
  }
  return async function* (path) {
    yield* await encrypter.encrypt(readStream(path));
  };
}

/** Reads the private keys in `identityFile`. Errors of the result call the encrypted file `label`. */
export async function decryptWith(identityFile: string, label: string): Promise<Cipher> {
  const decrypter = await createDecrypter(readIdentityFile(identityFile));
  return async function* (path) {
    try {
      yield* await decrypter.decrypt(readStream(path));
    } catch (cause) {
      const reason = messageOf(cause);
      if (reason.startsWith('no identity matched')) throw new UsageError(`no key in ${identityFile} decrypts ${label}`);
      throw new StorageError('bad-snapshot', `${label} is damaged and cannot be decrypted: ${reason}`, { cause });
    }
  };
}

/** Returns `false` for a pipe, which cannot be read twice, and for a file that does not exist. */
export async function isEncrypted(path: string): Promise<boolean> {
  if ((await stat(path).catch(() => null))?.isFile() !== true) return false;
  await using file = await open(path);
  const { buffer } = await file.read(Buffer.alloc(ageMagic.length), 0, ageMagic.length, 0);
  return buffer.equals(ageMagic);
}

/** Reads only the header of an encrypted file, and returns its MAC, which differs for each encryption. */
export async function readHeaderMac(bytes: AsyncIterable<Uint8Array>): Promise<string> {
  let start = '';
  for await (const chunk of bytes) {
    start += Buffer.from(chunk).toString('latin1');
    const mac = ageHeader.exec(start)?.[1];
    if (mac !== undefined) return mac;
    if (start.length > maxHeaderBytes) break;
  }
  throw new Error('it is not a complete age file');
}

function readStream(path: string): ReadableStream<Uint8Array> {
  return Readable.toWeb(createReadStream(path)) as ReadableStream<Uint8Array>;
}
