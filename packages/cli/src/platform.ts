// What the command line cannot promise outside Linux. docs/reference/platforms.md is the specification.
import { UsageError } from './exit.ts';

export const isWindows: boolean = process.platform === 'win32';

/**
 * Throws `UsageError` on a system where a command could outlive its lock. Only a job object ends a whole process tree
 * on Windows, and Node.js lets grandchildren leave its own (libuv/libuv#3179). `taskkill /T` misses every process whose
 * parent has exited.
 */
export function assertCanSupervise(): void {
  if (!isWindows) return;
  throw new UsageError(
    'cannot run a COMMAND on Windows, because the processes that it starts could keep running after the lock is ' +
      'lost. Run this in WSL, or take the lock in your program with the SDK',
  );
}

const durabilityGaps: Partial<Record<NodeJS.Platform, string>> = {
  darwin: "On macOS, a power loss can lose acknowledged writes, because LevelDB does not flush the drive's cache",
  win32: 'On Windows, a power loss can lose acknowledged writes, because directories are not synced',
};

/** Returns the warning with which a member starts on this system, or `null` on Linux. */
export function describeMemberLimits(platform: NodeJS.Platform): string | null {
  if (platform === 'linux') return null;
  return [
    'production members must run on Linux',
    durabilityGaps[platform] ?? `On ${platform}, it is untested whether acknowledged writes survive a power loss`,
    'The member also cannot measure its resident memory, so a flood of requests can exhaust it',
  ].join('. ');
}
