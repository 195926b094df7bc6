import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { StateContents } from '@conclave/member';
import { type RunningMember, startMember } from '../start-member.ts';
import { inspectSnapshot } from './inspect.ts';
import { restoreMember } from './restore.ts';

export interface TestRestoreResult {
  /** Of the file, and of the cluster that came of it. */
  readonly saved: StateContents;
  readonly restored: StateContents;
}

/** A cluster of one elects itself at once; a large state takes its time to load before that. */
const electionPatienceMs = 30_000;
const pollMs = 20;

/**
 * Restores a snapshot into a cluster of one on this machine, sees it lead with all keys and a later revision, and removes it again. It listens on
 * 127.0.0.1 on ports of the system's choice. Rejects with StorageError when the file is damaged, and with Error when what came of it is not what was saved.
 */
export async function testRestore(file: string, scratch: string): Promise<TestRestoreResult> {
  const directory = join(scratch, `conclave-trial-${randomUUID()}`);
  const url = 'ws://127.0.0.1:1';
  const own = { directory, id: 1, cluster: 'trial', members: [{ id: 1, clientUrl: url, peerUrl: url }] };
  try {
    const { contents: saved } = await inspectSnapshot(file);
    await restoreMember({ ...own, file });
    const addresses = { listen: '127.0.0.1:0', listenPeer: '127.0.0.1:0' } as const;
    const running = await startMember({ ...own, ...addresses, electionMs: 100, heartbeatMs: 20, logLevel: 'silent' });
    try {
      const restored = await whenLeading(running);
      if (restored.keys !== saved.keys || restored.revision <= saved.revision) {
        const is = `${restored.keys} keys at revision ${restored.revision}`;
        throw new Error(`${file}: ${saved.keys} keys at revision ${saved.revision} were saved, and ${is} came of it`);
      }
      return { saved, restored };
    } finally {
      await running.stop();
    }
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

async function whenLeading({ member }: RunningMember): Promise<StateContents> {
  const deadline = performance.now() + electionPatienceMs;
  while (member.raft.role !== 'leader' || member.raft.applied < member.raft.lastIndex) {
    if (performance.now() > deadline)
      throw new Error(`what was restored did not serve within ${electionPatienceMs} ms`);
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
  return member.stats.contents;
}
