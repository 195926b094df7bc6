import { checkArgumentCount, checkOptions } from '@conclave/formats';
import { type CallOptions, callRules } from '../call/call.ts';
import type { Client } from '../client.ts';
import { getCore } from '../client-handle.ts';
import type { LinkListener } from '../link/link.ts';

/**
 * Streams a backup that contains every write acknowledged so far. Concatenate the chunks to get a file for `conclave
 * snapshot`. `timeoutMs` applies to each chunk. Requires `backups read`.
 * @throws `UNAVAILABLE` if the connection is lost. Start the backup again.
 */
export async function* saveSnapshot(client: Client, options: CallOptions = {}): AsyncGenerator<Uint8Array, void, void> {
  checkArgumentCount('saveSnapshot', arguments, 2);
  const core = getCore(client);
  checkOptions(options, callRules);
  // A backup cannot continue on another connection, so the client neither moves nor retries after the first chunk.
  const listener: LinkListener = { canMove: () => false };
  core.link.addListener(listener);
  try {
    for (let chunk = 0; ; chunk++) {
      const { bytes } = await core.control('backup', 'backupRead', { chunk }, options, { retry: chunk === 0 });
      if (bytes === null) return;
      yield bytes.slice();
    }
  } finally {
    core.link.removeListener(listener);
  }
}
