// The AWS SDK is larger than the server, so import this module only on demand.
import { Agent } from 'node:https';
import { Readable } from 'node:stream';
import {
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  type PutObjectCommandInput,
  S3Client,
} from '@aws-sdk/client-s3';
import { Upload } from '@aws-sdk/lib-storage';
import { type BackupStore, TransientError } from './store.ts';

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
export function openBucket(
  bucket: string,
  folder: string,
  { sse, sseKmsKeyId, timeoutMs }: BucketOptions,
): BackupStore {
  const client = createClient(timeoutMs);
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
        yield* (await client.send(new GetObjectCommand(object(name)))).Body as Readable;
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
      await client.send(new DeleteObjectCommand(object(name))).catch(fail('delete', name));
    },
    [Symbol.dispose]: () => client.destroy(),
  };
}

/** The SDK finds the credentials, region and endpoint in the usual variables and files. */
function createClient(timeoutMs: number): S3Client {
  const { env } = process;
  // The SDK warns that its future versions need a newer Node.js. That is irrelevant here, because it is bundled.
  env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] = 'true';
  const isOtherStore = Boolean(env['AWS_ENDPOINT_URL_S3'] || env['AWS_ENDPOINT_URL']);
  // Some other stores reject the SDK's checksums. AWS needs them for a bucket with Object Lock.
  if (isOtherStore) env['AWS_REQUEST_CHECKSUM_CALCULATION'] ??= 'WHEN_REQUIRED';
  // Node.js 22.21 and 24.5 added `proxyEnv`. Earlier versions ignore it.
  const agentOptions = { keepAlive: true, proxyEnv: env };
  // Unless it gets an agent, the SDK sends large bodies through a new one, which knows no proxy.
  const httpsAgent = env['HTTPS_PROXY'] || env['https_proxy'] ? new Agent(agentOptions) : agentOptions;
  return new S3Client({
    // Other stores rarely have a host name for each bucket.
    forcePathStyle: isOtherStore,
    followRegionRedirects: true,
    responseChecksumValidation: 'WHEN_REQUIRED',
    requestHandler: { connectionTimeout: timeoutMs, socketTimeout: timeoutMs, httpsAgent },
  });
}

interface SdkError extends NodeJS.ErrnoException {
  readonly $metadata?: { readonly httpStatusCode?: number };
}

function isTransient({ $metadata, code = '' }: SdkError): boolean {
  const status = $metadata?.httpStatusCode ?? 0;
  return status >= 500 || status === 429 || ['EAI_AGAIN', 'ECONNREFUSED', 'ECONNRESET', 'EPIPE'].includes(code);
}

function describe({ $metadata, code, message, name }: SdkError): string {
  if (name === 'CredentialsProviderError') return `${message}. Set $AWS_ACCESS_KEY_ID and $AWS_SECRET_ACCESS_KEY`;
  if (message === 'Region is missing') return 'the region is unknown. Set $AWS_REGION';
  // The message is empty if a host refuses connections on several addresses.
  const [reason = ''] = (message || (code ?? name)).split('\n');
  return $metadata?.httpStatusCode === undefined ? reason : `${reason} (${name}, HTTP ${$metadata.httpStatusCode})`;
}
