// Reads every file and pipe that a user gives to the SDK, the command line or a member.
import { closeSync, createReadStream, openSync, readSync } from 'node:fs';
import { stat } from 'node:fs/promises';

/** A path, or a stream such as stdin. */
export type InputSource = string | AsyncIterable<Uint8Array>;

export interface InputRules {
  readonly maxBytes: number;
  /** Allows text in any 8-bit encoding, because PEM ignores the comments around its ASCII blocks. */
  readonly isPem?: boolean;
}

/** Certificates and private keys. The bundle of all public CAs takes a quarter of this. */
export const pemFile: InputRules = { maxBytes: 1_048_576, isPem: true };
/** Tokens, passwords and age keys. The limit is twice the size of the longest token. */
export const credentialFile: InputRules = { maxBytes: 65_536 };

const chunkBytes = 65_536;

/**
 * Input that cannot be used. The message is a system error code, or a sentence about "it". It never quotes the content
 * or the path, because users sometimes pass a secret in place of its path.
 */
export class InputError extends Error {
  override readonly name = 'InputError';
  readonly problem: 'unreadable' | 'limit' | 'content';

  constructor(problem: InputError['problem'], message: string) {
    super(message);
    this.problem = problem;
  }
}

/** Stops reading as soon as the input exceeds its limit. Rejects with `InputError`. */
export async function readBytes(source: InputSource, rules: InputRules): Promise<Uint8Array> {
  const content = new Content(rules);
  try {
    for await (const chunk of typeof source === 'string' ? createReadStream(source) : source) content.add(chunk);
  } catch (error) {
    throw toInputError(error);
  }
  return content.bytes();
}

/** Like `readBytes`, for code that cannot wait. */
export function readBytesSync(path: string, rules: InputRules): Uint8Array {
  const content = new Content(rules);
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, 'r');
    const chunk = Buffer.allocUnsafe(chunkBytes);
    for (let length = readSync(descriptor, chunk); length > 0; length = readSync(descriptor, chunk))
      content.add(Buffer.from(chunk.subarray(0, length)));
  } catch (error) {
    throw toInputError(error);
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
  return content.bytes();
}

export async function readText(source: InputSource, rules: InputRules): Promise<string> {
  return decodeText(await readBytes(source, rules), rules);
}

export function readTextSync(path: string, rules: InputRules): string {
  return decodeText(readBytesSync(path, rules), rules);
}

/** Like `readText`, for a running member. Opening a pipe would block one of the threads that write its log. */
export async function readRegularFile(path: string, rules: InputRules): Promise<string> {
  const file = await stat(path).catch((error: unknown) => Promise.reject(toInputError(error)));
  if (!file.isFile()) throw new InputError('unreadable', 'it is not a regular file');
  return readText(path, rules);
}

/** Decodes UTF-8, and drops the byte order mark. Throws `InputError`. */
export function decodeText(bytes: Uint8Array, { isPem = false }: Partial<InputRules> = {}): string {
  let text: string;
  try {
    text = new TextDecoder('utf-8', { fatal: !isPem }).decode(bytes);
  } catch {
    throw wrongEncoding(isPem);
  }
  // UTF-16 without a mark can be valid UTF-8, in which every other character is NUL.
  if (text.includes('\0')) throw wrongEncoding(isPem);
  // A tool that adds a mark to a marked file leaves two, and the decoder drops only one.
  return text.replace(/^\ufeff+/, '');
}

function wrongEncoding(isPem: boolean): InputError {
  const message = isPem
    ? 'it is not PEM text. Save UTF-16 as UTF-8, or convert a DER, PKCS #7 or PKCS #12 file with openssl'
    : 'it is not UTF-8 text. Save it as UTF-8, not as UTF-16 (which > writes in Windows PowerShell) or Windows-1252';
  return new InputError('content', message);
}

function toInputError(error: unknown): InputError {
  if (error instanceof InputError) return error;
  const { code, name } = error as NodeJS.ErrnoException;
  return new InputError('unreadable', code ?? name);
}

/** The chunks that have been read so far. */
class Content {
  readonly #chunks: Uint8Array[] = [];
  readonly #maxBytes: number;
  #length = 0;

  constructor({ maxBytes }: InputRules) {
    this.#maxBytes = maxBytes;
  }

  add(chunk: Uint8Array): void {
    this.#length += chunk.length;
    if (this.#length > this.#maxBytes) throw new InputError('limit', `it exceeds the limit of ${this.#maxBytes} bytes`);
    this.#chunks.push(chunk);
  }

  bytes(): Uint8Array {
    return Buffer.concat(this.#chunks);
  }
}
