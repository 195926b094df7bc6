// The AWS SDK is larger than the server, so import this module only on demand.
import { Readable } from 'node:stream';
import {
  DeleteObjectCommand,
  GetObjectCommand,
  HeadObjectCommand,
  ListObjectsV2Command,
  type PutObjectCommandInput,
} from '@aws-sdk/client-s3';
import { Upload } from '@aws-sdk/lib-storage';
import { TransientError } from './retry.ts';
import { createClient } from './s3-client.ts';
import type { BackupStore } from './store.ts';

/** A page has up to 1,000 objects. */
const maxListPages = 1_000;

export interface BucketOptions {
  /** A request fails once its connection has been idle for this long. */
  readonly timeoutMs: number;
  /** The server-side encryption of uploads, as the AWS command line's flags of these names ask for it. */
  readonly sse?: string | undefined;
  readonly sseKmsKeyId?: string | undefined;
}

/** Opens a folder of a bucket. */
export async function openBucket(
  bucket: string,
  folder: string,
  { sse, sseKmsKeyId, timeoutMs }: BucketOptions,
): Promise<BackupStore> {
  const client = await createClient(timeoutMs);
  const prefix = folder === '' ? '' : `${folder}/`;
  const locate = (name: string): string => `s3://${bucket}/${prefix}${name}`;
  const object = (name: string): { Bucket: string; Key: string } => ({ Bucket: bucket, Key: prefix + name });
  const fail = (action: string, name: string) => (cause: unknown) => {
    const Failure = isTransient(cause as SdkError) ? TransientError : Error;
    throw new Failure(`cannot ${action} ${locate(name)}: ${describe(cause as SdkError)}`, { cause });
  };
  return {
    locate,
    async list() {
      const names: string[] = [];
      let token: string | undefined;
      for (let pages = 0; pages < maxListPages; pages++) {
        const request = { Bucket: bucket, Prefix: prefix, Delimiter: '/', ContinuationToken: token };
        const page = await client.send(new ListObjectsV2Command(request)).catch(fail('list', ''));
        for (const { Key = '' } of page.Contents ?? []) names.push(Key.slice(prefix.length));
        if (page.IsTruncated !== true) return names;
        token = page.NextContinuationToken;
      }
      throw new Error(`cannot list ${locate('')}: the listing has more than ${maxListPages} pages`);
    },
    async *read(name) {
      try {
        const { Body, ContentLength } = await client.send(new GetObjectCommand(object(name)));
        let bytes = 0;
        for await (const chunk of Body as AsyncIterable<Uint8Array>) {
          bytes += chunk.length;
          yield chunk;
        }
        // Behind a proxy that drops the length, a cut response can look complete.
        const size = ContentLength ?? (await client.send(new HeadObjectCommand(object(name)))).ContentLength ?? bytes;
        if (bytes < size) throw new TransientError(`the response ended after ${bytes} of ${size} bytes`);
      } catch (error) {
        fail('download', name)(error);
      }
    },
    async write(name, bytes) {
      const encryption = { ServerSideEncryption: sse, SSEKMSKeyId: sseKmsKeyId } as Partial<PutObjectCommandInput>;
      const params = { ...encryption, ...object(name), Body: Readable.from(bytes) };
      await new Upload({ client, params }).done().catch(fail('upload', name));
    },
    async delete(name) {
      // Deleting several objects in one request needs a checksum that some stores reject.
      await client.send(new DeleteObjectCommand(object(name))).catch((error: SdkError) => {
        // AWS accepts the deletion of a missing object, and Google Cloud Storage does not.
        if (error.name !== 'NoSuchKey') fail('delete', name)(error);
      });
    },
    [Symbol.dispose]: () => client.destroy(),
  };
}

interface SdkError extends NodeJS.ErrnoException {
  readonly $metadata?: { readonly httpStatusCode?: number };
  readonly proxyStatus?: number;
}

const transientReasons: ReadonlySet<string | undefined> = new Set([
  'EAI_AGAIN',
  'ECONNREFUSED',
  'ECONNRESET',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'EPIPE',
  'ETIMEDOUT',
  'RequestTimeout',
  'TimeoutError',
  // A store that restarts can forget a multipart upload.
  'NoSuchUpload',
]);

function isTransient(error: SdkError): boolean {
  const status = error.$metadata?.httpStatusCode ?? error.proxyStatus ?? 0;
  if (error instanceof TransientError || status >= 500 || status === 408 || status === 429) return true;
  return transientReasons.has(error.code) || transientReasons.has(error.name);
}

function describe({ $metadata, code, message, name }: SdkError): string {
  if (name === 'CredentialsProviderError') return `${message}. Set $AWS_ACCESS_KEY_ID and $AWS_SECRET_ACCESS_KEY`;
  // The message is empty if a host refuses connections on several addresses.
  const [reason = ''] = (message || (code ?? name)).split('\n');
  return $metadata?.httpStatusCode === undefined ? reason : `${reason} (${name}, HTTP ${$metadata.httpStatusCode})`;
}
