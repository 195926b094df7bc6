// Fencing in an object store: the fence is stored inside the object, and every put is conditional on the ETag.
//
// It protects one object that is written only through `updateFenced` with the same lock. Deleting the object deletes
// its fence, so write a tombstone value instead.
//
// The fence cannot go in the metadata, because an S3 ETag covers only the content. If a new holder wrote the same
// content, the ETag would not change, and a stale writer's If-Match would still succeed.
import { type FencedBy, StaleFence } from './stale-fence.ts';

/** Conditional writes: If-Match on S3, R2 and Azure, or x-goog-if-generation-match on GCS. */
export interface ObjectStore {
  get(key: string): Promise<{ readonly content: string; readonly etag: string } | null>;
  /** Returns false unless the object still has this ETag. A `null` ETag means that the object must not exist. */
  put(key: string, content: string, etag: string | null): Promise<boolean>;
}

/** Conflicts are rare under a lock, so a few attempts are enough. */
const maxAttempts = 10;

/**
 * Replaces the value with the result of `update`, which receives `null` for a new object and runs again after a
 * conflict. Throws `StaleFence`. After a network error, the put may still take effect until the next successful write.
 */
export async function updateFenced<T>(
  store: ObjectStore,
  lock: FencedBy,
  key: string,
  update: (value: T | null) => T,
): Promise<T> {
  for (let attempt = 1; attempt <= maxAttempts; attempt++) {
    const object = await store.get(key);
    const stored = object === null ? null : (JSON.parse(object.content) as { fence: number; value: T });
    if (stored !== null && stored.fence > lock.fence) throw new StaleFence(lock);
    const value = update(stored?.value ?? null);
    const content = JSON.stringify({ fence: lock.fence, value });
    if (await store.put(key, content, object?.etag ?? null)) return value;
  }
  throw new Error(`${key}: update failed after ${maxAttempts} conflicts`);
}

/** Uses plain HTTP. With an SDK, use GetObject, and PutObject with IfMatch or IfNoneMatch. */
export function objectStoreAt(url: string): ObjectStore {
  return {
    get: async (key) => {
      const response = await fetch(`${url}/${key}`);
      const content = await response.text();
      if (response.status === 404) return null;
      const etag = response.headers.get('etag');
      if (!response.ok || etag === null) throw new Error(`GET ${key}: ${response.status}`);
      return { content, etag };
    },
    put: async (key, content, etag) => {
      const condition: Record<string, string> = etag === null ? { 'if-none-match': '*' } : { 'if-match': etag };
      const response = await fetch(`${url}/${key}`, { method: 'PUT', body: content, headers: condition });
      await response.text();
      // The object was deleted (404), is being written (409), or has changed (412).
      if ([404, 409, 412].includes(response.status)) return false;
      if (!response.ok) throw new Error(`PUT ${key}: ${response.status}`);
      return true;
    },
  };
}
