// Runs the members and the SDK of another build. `release` is the path of a built clone, or `undefined` for this one.
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { connect } from '@conclave/client';
import { conclaveBin } from './programs.ts';

export function commandOf(release: string | undefined): string {
  return release === undefined ? conclaveBin : join(release, 'packages/cli/bin/conclave.js');
}

export async function loadSdk(release: string | undefined): Promise<{ readonly connect: typeof connect }> {
  if (release === undefined) return { connect };
  const bundle = pathToFileURL(resolve(release, 'packages/client/bundle/index.js'));
  return (await import(bundle.href)) as { readonly connect: typeof connect };
}
