import { assertLevelSupported } from '@conclave/state-machine';
import type { MemberContext } from '../component.ts';

/**
 * Prepares the data directory for state of a committed level. Older releases refuse the directory from then on. They
 * would otherwise take the new records for damage. Rejects with `UnsupportedLevelError` if this is such a release.
 */
export async function raiseDirectoryLevel({ levels, log, store }: MemberContext, level: number): Promise<void> {
  assertLevelSupported(level, levels.maxLevel);
  await store.raiseLevel(level);
  log.info({ newLevel: level }, 'raised the level of the data directory');
}
