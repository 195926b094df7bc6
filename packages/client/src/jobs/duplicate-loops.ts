import { onAbort } from '../call/call.ts';
import type { ClientCore } from '../client-core.ts';
import type { Cancel } from '../platform/environment.ts';

/**
 * Counts a loop, such as that of `cron`, until `stopping` aborts or the returned function is called. Warns if the
 * client has another loop for the same lock, because that one usually runs the code from before a hot reload.
 *
 * @param lock The lock's kind and full name, such as `election shop/billing`.
 */
export function registerLoop(core: ClientCore, lock: string, label: string, stopping?: AbortSignal): Cancel {
  if (stopping?.aborted === true) return () => {};
  const { loops } = core;
  const others = loops.get(lock) ?? 0;
  loops.set(lock, others + 1);
  if (others > 0) {
    core.environment.warn?.(
      `${label}: this client already runs it, so the earlier function stays in use. ` +
        'After a hot reload, abort the signal option of the earlier call first',
    );
  }
  let isRegistered = true;
  const unregister = (): void => {
    if (!isRegistered) return;
    isRegistered = false;
    stopListening();
    const left = (loops.get(lock) ?? 1) - 1;
    if (left === 0) loops.delete(lock);
    else loops.set(lock, left);
  };
  const stopListening = onAbort(stopping, unregister);
  return unregister;
}
