import { toUnicodeEscapes } from '@conclave/formats';

// Makes JSON text safe to show. Any script reads as it was written, and what can deceive becomes a JSON escape. The
// rules follow Unicode Technical Standard #39, whose table of confusable characters comes from `unhomoglyph`.
import confusables from 'unhomoglyph/data.json' with { type: 'json' };

const prototypes: Readonly<Record<string, string | undefined>> = confusables;

/** An escape of JSON, or a run of characters up to the next space, quote or backslash. */
const tokens = /\\u[\da-f]{4}|\\[ -~]|[^ "\\]+/gu;
/** Indentation stays readable. More spaces could wrap the line, and so forge another. */
const repeatedSpaces = /^"? {2,16}|(?<= ) /g;
const words = /[\p{L}\p{M}\p{N}]+/gu;
const nonAscii = /[^ -~]/u;

/** A single ideographic space is visibly wider than a space. U+2800 is a blank Braille pattern. */
const invisible = /(?!(?<![ \u3000])\u3000(?!\s))[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]/u;

/** The joiners and selectors that spelling or an emoji needs (UAX #31, section 2.3), and the space in a price. */
const needed = [
  /(?<=\d)[\u00a0\u202f](?=[\p{Sc}%])|(?<=\p{Sc})[\u00a0\u202f](?=\d)/u,
  /(?<=\p{Extended_Pictographic})\ufe0f|(?<=[\d#*])\ufe0f(?=\u20e3)/u,
  /(?<=\p{Extended_Pictographic}[\ufe0f\p{Emoji_Modifier}]?)\u200d(?=\p{Extended_Pictographic})/u,
  /(?<=\p{Script=Arabic})\u200c(?=\p{Script=Arabic})/u,
  // These are the viramas of the Indic scripts.
  /(?<=[\u094d\u09cd\u0a4d\u0acd\u0b4d\u0bcd\u0c4d\u0ccd\u0d4d\u0dca])[\u200c\u200d]/u,
];

/**
 * An accent does not show without a letter, on top of the same accent, or as a second dot (UTS #39, section 5.4). The
 * radicals of Chinese dictionaries look like characters.
 */
const strayMark = /^\p{M}|(?<mark>\p{Mn})(?<=\k<mark>{2})|(?<=[\p{Soft_Dotted}ıȷl])\u0307|\p{Radical}/u;

/** No script has longer runs of marks, and normalizing them would take quadratic time. */
const excessMarks = /(?<=[\p{M}\p{Default_Ignorable_Code_Point}\uff9e\uff9f]{8})[\p{M}\uff9e\uff9f]/gu;

const suspicious = /* @__PURE__ */ (() =>
  new RegExp(`(?!${needed.map(({ source }) => source).join('|')})(?:${invisible.source}|${strayMark.source})`, 'gu'))();

/**
 * Ordinary text has these, although the table likens them to ASCII: the letters of Europe's Latin alphabets, such as æ
 * and ı, punctuation, emoji, and the wide forms of East Asian text other than the quote and the backslash.
 */
const ordinary = /[À-ž\p{Pi}\p{Pf}‚–—…\u02bb\u02bc\u05f3\u05f4\p{Extended_Pictographic}〇！＃-［］-～]/u;

/** Many letters of these scripts look alike, so a word keeps to one. Units and formulas borrow three Greek ones. */
const scripts = [/\p{Script=Latin}/gu, /\p{Script=Cyrillic}/gu, /(?![μΩΔ])\p{Script=Greek}/gu];

/** These scripts mix with Latin in ordinary words (UTS #39, section 5.2). */
const eastAsian = /[\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{scx=Hangul}\p{scx=Bopomofo}]/u;

/** Returns the text with escapes for invisible characters, changes of direction and imitations. */
export function reveal(text: string): string {
  const spaced = text.replace(repeatedSpaces, (spaces) => (spaces === ' ' ? toUnicodeEscapes(spaces) : spaces));
  if (!nonAscii.test(text)) return spaced;
  const alphabets = new Set([...new Set(text)].filter(isDistinct).map(blockOf));
  // Words repeat, and a text can have a hundred thousand.
  const known = new Map<string, string>();
  return spaced.replace(excessMarks, toUnicodeEscapes).replace(tokens, (token) => {
    if (!nonAscii.test(token)) return token;
    if (!known.has(token)) known.set(token, revealToken(token, alphabets));
    return known.get(token)!;
  });
}

function revealToken(token: string, alphabets: ReadonlySet<number>): string {
  /** Offsets of the characters to escape. */
  const marked = new Set<number>();
  const markIf = (text: string, offset: number, isMarked: (character: string) => boolean): void =>
    forEachMatch(text, /./gsu, (character, index) => isMarked(character) && marked.add(offset + index));
  forEachMatch(token, suspicious, (_, index) => marked.add(index));
  // In a Russian sentence, a word such as "сахар" imitates nothing.
  const context = /[a-z]/i.test(token) ? null : alphabets;
  forEachMatch(token, words, (word, index) => {
    const imitates = findImitations(word, context);
    if (imitates !== null) markIf(word, index, imitates);
  });
  forEachMatch(token, /[^\p{L}\p{M}\p{N} -~]/gu, (sign, index) => {
    const isInWord = /^[a-z\d]{2}$/i.test(token.charAt(index - 1) + token.charAt(index + sign.length));
    const deceives = isInWord ? isAmbiguous(sign) : ["''", '\\'].includes(prototypes[sign] ?? '');
    if (deceives && !ordinary.test(sign)) marked.add(index);
  });
  // A sequence that is not in normal form looks like the one that is.
  if (token !== token.normalize()) {
    forEachMatch(token, /\P{M}[\p{M}\u1160-\u11ff]*/gu, (cluster, index) => {
      if (cluster !== cluster.normalize()) markIf(cluster, index, (character) => nonAscii.test(character));
    });
  }
  if (marked.size === 0) return token;
  return token.replace(/./gsu, (character, offset: number) =>
    marked.has(offset) ? toUnicodeEscapes(character) : character,
  );
}

/** Unlike `matchAll`, this does not copy the pattern, which would take most of the time for a short text. */
function forEachMatch(text: string, pattern: RegExp, visit: (match: string, index: number) => void): void {
  for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) visit(match[0], match.index);
}

/** Returns a test for the letters that imitate others in a word, or `null` if there are none. */
function findImitations(word: string, alphabets: ReadonlySet<number> | null): ((letter: string) => boolean) | null {
  const foreign = word.match(/[^ -~\p{M}]/gu) ?? [];
  if (!foreign.some(isDistinct)) return (letter) => isAmbiguous(letter) && alphabets?.has(blockOf(letter)) !== true;
  const counts = scripts.map((script) => word.match(script)?.length ?? 0);
  const most = Math.max(...counts);
  if (most === counts.reduce((sum, count) => sum + count)) {
    const hasAscii = /[a-z]/i.test(word);
    return hasAscii ? (letter) => isAmbiguous(letter) && !eastAsian.test(letter) : null;
  }
  const main = scripts[counts.indexOf(most)]!;
  // Russian and Greek attach their endings to Latin names.
  if (main !== scripts[0] && /^[a-z]{2,}[^ -~]+$/i.test(word)) return null;
  return (letter) => letter.search(main) === -1 && scripts.some((script) => letter.search(script) === 0);
}

/** Returns whether a character can pass for ASCII. */
function isAmbiguous(character: string): boolean {
  return nonAscii.test(character) && /^[ -~]+$/.test(prototypes[character] ?? '') && !ordinary.test(character);
}

function isDistinct(character: string): boolean {
  return /[^ -~\P{L}]/u.test(character) && !isAmbiguous(character);
}

/** Identifies an alphabet by its block of 256 code points. A Latin letter or a symbol vouches for no other. */
function blockOf(character: string): number {
  return /\p{Script=Latin}|\p{Script=Common}/u.test(character)
    ? -character.codePointAt(0)!
    : character.codePointAt(0)! >> 8;
}

/** Longer texts are compared only as a whole. */
const maxLengthByWords = 200_000;

/**
 * Like `reveal`, for texts that are shown together. If two of them, or two of their words, still look alike, such as 口
 * and 囗, the characters in which they differ are escaped too.
 */
export function revealTogether(texts: readonly string[]): string[] {
  let shown = texts.map(reveal);
  if (!shown.some((text) => nonAscii.test(text))) return shown;
  if (shown.reduce((sum, { length }) => sum + length, 0) <= maxLengthByWords) {
    // Shorter words of different languages look alike by chance.
    const longWords = /\\u[\da-f]{4}|\\.|[\p{L}\p{M}]{3,}/gu;
    const distinguish = findTwins(shown.flatMap((text) => text.match(longWords) ?? []));
    shown = shown.map((text) => text.replace(longWords, distinguish));
  }
  return shown.map(findTwins(shown));
}

/** Returns a function that tells each of the texts apart from another one that looks the same. */
function findTwins(texts: readonly string[]): (text: string) => string {
  const first = new Map<string, string>();
  const twins = new Map<string, string>();
  for (const text of new Set(texts)) {
    const skeleton = skeletonOf(text);
    const twin = first.get(skeleton);
    if (twin === undefined) first.set(skeleton, text);
    else twins.set(text, twin).set(twin, text);
  }
  return (text) => (twins.has(text) ? escapeDifference(text, twins.get(text)!) : text);
}

/** Texts that look alike have the same skeleton (UTS #39, section 4). */
function skeletonOf(text: string): string {
  const visible = text.normalize('NFKD').replace(/\p{Default_Ignorable_Code_Point}/gu, '');
  const simplify = (part: string): string =>
    part.replace(/[^ -~]|["%01I`m|]/gu, (character) => prototypes[character] ?? character);
  const skeleton = simplify(visible);
  if (!hasRightToLeft(text)) return skeleton;
  // A display moves numbers and punctuation around right-to-left text, so their order must not count.
  let sum = 0;
  for (let index = 0; index < skeleton.length; index++) sum += skeleton.charCodeAt(index) ** 2;
  return `${sum} ${simplify(visible.replace(/\P{L}/gu, ''))}`;
}

/** Escapes the characters outside ASCII from the first difference to the last. */
function escapeDifference(text: string, twin: string): string {
  const [own, other] = [Array.from(text), Array.from(twin)];
  let [start, tail] = [0, 0];
  while (start < own.length && own[start] === other[start]) start++;
  while (start + tail < Math.min(own.length, other.length) && own.at(-1 - tail) === other.at(-1 - tail)) tail++;
  const differs = (index: number): boolean => index >= start && index < own.length - tail;
  return own
    .map((character, index) => (differs(index) && nonAscii.test(character) ? toUnicodeEscapes(character) : character))
    .join('');
}

/** Returns whether a text has letters that a display can reorder together with their neighbors. */
export function hasRightToLeft(text: string): boolean {
  return /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u.test(text);
}
