// A backup cannot tell what happened after it: whether it was restored elsewhere, or which tokens were revoked. Neither
// can an old data directory, which only some members have. So the operator decides, once for all members.
import { OptionError } from '../config/options.ts';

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

/**
 * Throws an `OptionError` that names every missing choice. `usedIncarnation` is the one with which the directory to
 * replace has run, if that is known.
 */
export function checkChoices(
  { directory, incarnation, revokeTokens }: Partial<Choices> & { readonly directory: string },
  { contents, head, tokens }: Saved,
  usedIncarnation: number | null,
): Choices {
  const saved = contents.incarnation;
  const highest = Math.max(saved, usedIncarnation ?? 0);
  const questions: string[] = [];
  if (incarnation === undefined) {
    questions.push(
      `Fences: the highest incarnation known here is ${highest}. If no restore has gone beyond it, pass ` +
        `--incarnation ${highest + 1}. Otherwise pass a number above the one that the last restore printed, or fences ` +
        `are issued twice. If in doubt, skip some: there are ${maxIncarnation}.`,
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
  if (incarnation <= highest) {
    throw new OptionError(
      `${directory} has already run as incarnation ${highest}, so incarnation ${incarnation} would issue its fences again. ` +
        `To give up its writes, pass --incarnation ${highest + 1} on every member`,
    );
  }
  // Without tokens, both choices give the same state, and must give the same cluster ID.
  return { incarnation, revokeTokens: revokeTokens === true && tokens > 0 };
}
