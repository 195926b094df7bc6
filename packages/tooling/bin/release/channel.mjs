export const versionPattern = /^\d+\.\d+\.\d+(-[a-z]+\.\d+)?$/;

/**
 * Returns the moving tag of a version, on npm and for the image. A prerelease is `latest` only until the first stable
 * release, so that a plain `npx @conclave/cli` works from the start. There is one tag, because npm lets a trusted
 * publisher set only one. Throws if the tag would move backward.
 *
 * @param {string} version
 * @param {readonly string[]} published The versions in the registry. Other tags are ignored.
 */
export function channelOf(version, published) {
  const versions = published.filter((tag) => versionPattern.test(tag));
  // The suffix makes 1.2.0 sort after 1.2.0-rc.1.
  const newer = versions.find((other) => `${other}z`.localeCompare(`${version}z`, 'en', { numeric: true }) > 0);
  if (newer !== undefined) throw new Error(`${version} is older than ${newer}, which is already published`);
  return isStable(version) || !versions.some(isStable) ? 'latest' : 'next';
}

export function isStable(version) {
  return !version.includes('-');
}
