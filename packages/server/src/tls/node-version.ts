/** The first minor release with the TLS security fixes of June 2026, for each long-term support line. */
const fixedMinors: Readonly<Record<number, number>> = { 22: 23, 24: 17 };
/** Older lines that are not listed above had reached their end of life by then. */
const firstCurrentMajor = 26;

/** Returns a warning if this version of Node.js, such as `20.19.0`, is known to lack TLS security fixes. */
export function describeMissingTlsFixes(version: string): string | null {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major >= firstCurrentMajor || minor >= (fixedMinors[major] ?? Number.POSITIVE_INFINITY)) return null;
  return `Node.js ${version} lacks security fixes: upgrade to 22.23, 24.17 or a later supported release`;
}
