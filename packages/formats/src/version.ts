/** The version in `package.json`. The release script updates both. */
export const sdkVersion: string = '1.0.0-rc.6';
