import { UsageError } from '../exit.ts';
import type { BucketOptions } from './s3-store.ts';
import { type BackupStore, openDirectory } from './store.ts';

/** A file or folder. `path` is local if `bucket` is `null`, and otherwise a key with no slash at either end. */
export interface Location {
  readonly bucket: string | null;
  readonly path: string;
}

export const storeTimeoutMs = 30_000;

/** Parses a local path or `s3://BUCKET/PATH`. As in the AWS CLI, the path is not percent-encoded. */
export function parseLocation(text: string): Location {
  // The rest of a URL can hold a password, so no error repeats it.
  const scheme = /^(?:s3:|[a-z][\w+.-]+:(?=\/\/))/i.exec(text)?.[0];
  if (scheme === undefined) return { bucket: null, path: text };
  if (scheme !== 's3:')
    throw new UsageError(`expected a local path or an s3:// URL, got a URL that starts with ${scheme}//`);
  const [, bucket, path = ''] = /^s3:\/\/([\w.-]+)((?:\/[^/?#]+)*)\/?$/.exec(text) ?? [];
  // Servers and proxies disagree about the meaning of `.` and `..` in a key.
  if (bucket !== undefined && !/\/\.\.?(?:\/|$)/.test(path)) return { bucket, path: path.slice(1) };
  throw new UsageError(
    'an S3 URL must have the form s3://BUCKET/PATH, without credentials, a port, a query, or an empty, . or .. segment. ' +
      'For a store other than AWS, set $AWS_ENDPOINT_URL',
  );
}

export async function openStore(
  { bucket, path }: Location,
  options: BucketOptions = { timeoutMs: storeTimeoutMs },
): Promise<BackupStore> {
  if (bucket === null) return openDirectory(path);
  return (await import('./s3-store.ts')).openBucket(bucket, path, options);
}
