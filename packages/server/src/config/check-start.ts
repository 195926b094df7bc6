import { hasMemberFile } from '@conclave/storage';
import { requiredAccess } from './exposure.ts';
import { Founding } from './founding.ts';
import { checkPlace, readOwnRoster } from './identity.ts';
import type { FoundingOptions, JoiningOptions } from './options.ts';
import { readRejoinSecret } from './secret-file.ts';

/** Rejects with OptionError if a start would refuse the secrets or an unprotected client port. Writes nothing. */
export async function checkStart(options: FoundingOptions | JoiningOptions): Promise<void> {
  requiredAccess(options, checkPlace(options).clientUrl);
  readRejoinSecret(options);
  if ('join' in options) return;
  const { directory, members } = options;
  const founding = new Founding(options);
  if ((await hasMemberFile(directory)) || (await readOwnRoster(directory)) !== null) return;
  const founders = members.map(({ id }) => id);
  founding.assertPossible(founding.newClusterId(), founders);
}
