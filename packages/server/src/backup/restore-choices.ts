// A backup cannot tell what happened after it: whether it was restored elsewhere, or which tokens were revoked. Neither
// can an old data directory, which only some members have. So the operator decides, once for all members.
import { OptionError } from '../config/options.ts';
import type { EarlierRestore } from './stopped-member.ts';

/** Each incarnation has 2^40 revisions, and all revisions must be safe integers. */
const maxIncarnation = 4_096;

interface Choices {
  readonly incarnation: number;
  readonly revokeTokens: boolean;
}

interface Saved {
  readonly contents: { readonly incarnation: number };
  readonly head: { readonly savedAtMs: number };
  readonly tokens: number;
}

/** Throws an `OptionError` that names every missing choice, or the earlier restore that rules out the incarnation. */
export function checkChoices(
  { incarnation, revokeTokens }: Partial<Choices>,
  { contents, head, tokens }: Saved,
  earlier: readonly EarlierRestore[],
): Choices {
  const saved = contents.incarnation;
  const [latest] = earlier.toSorted((a, b) => b.incarnation - a.incarnation || Number(b.hasRun) - Number(a.hasRun));
  const highest = Math.max(saved, latest?.incarnation ?? 0);
  const canRepeat = highest > saved && latest?.hasRun === false;
  const repetition = canRepeat
    ? ` To repeat the last restore, pass --incarnation ${highest}, but only if none of its members has started.`
    : '';
  const questions: string[] = [];
  if (incarnation === undefined) {
    questions.push(
      `Fences: the highest incarnation known here is ${highest}. If no restore has gone beyond it, pass ` +
        `--incarnation ${highest + 1}. Otherwise pass a number above the one that the last restore printed, or fences ` +
        `are issued twice. If in doubt, skip some: there are ${maxIncarnation}.${repetition}`,
    );
  }
  if (revokeTokens === undefined && tokens > 0) {
    questions.push(
      `Tokens: the backup has ${tokens}. With --keep-tokens, applications keep working, and so does any token that was ` +
        `revoked after ${new Date(head.savedAtMs).toISOString()}. With --revoke-tokens, everybody needs a new one.`,
    );
  }
  if (incarnation === undefined || questions.length > 0) {
    const summary =
      'nothing was restored, because a backup cannot tell what happened after it. Make the same choices for every member.';
    throw new OptionError([summary, ...questions].join(' '));
  }
  if (!Number.isInteger(incarnation) || incarnation <= saved || incarnation > maxIncarnation) {
    throw new OptionError(
      `incarnation must be an integer from ${saved + 1} to ${maxIncarnation}, got ${incarnation} (the snapshot has ${saved})`,
    );
  }
  if (latest !== undefined && incarnation < (canRepeat ? highest : highest + 1)) {
    const past = latest.hasRun ? 'has already run' : 'was restored';
    throw new OptionError(
      `${latest.directory} ${past} as incarnation ${highest}, so incarnation ${incarnation} could issue fences again. ` +
        `To give up its writes, pass --incarnation ${highest + 1} on every member.${repetition}`,
    );
  }
  // Without tokens, both choices give the same state, and must give the same cluster ID.
  return { incarnation, revokeTokens: revokeTokens === true && tokens > 0 };
}
