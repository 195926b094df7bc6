import type { EnrollmentMethod } from '@conclave/member';
import { assertCurrentFormat } from '@conclave/migration';
import { hasMemberFile, initStorage, openStorage, type StateStore, type Storage } from '@conclave/storage';
import { explainStateError } from './backup/state-errors.ts';
import { Founding } from './config/founding.ts';
import { initialConfiguration, type MemberIdentity } from './config/identity.ts';
import { OptionError } from './config/options.ts';
import { hasParticipated, type MemberKey, openMemberKey } from './peers/member-key.ts';

export interface DataDirectory {
  readonly storage: Storage;
  readonly key: MemberKey;
  readonly enrollment: EnrollmentMethod;
}

/** Opens a member's directory, creating it on first start. Rejects with OptionError or StorageError. */
export async function openDataDirectory(
  directory: string,
  identity: MemberIdentity,
  bufferScale = 1,
): Promise<DataDirectory> {
  const { clusterId, id: memberId, members, origin, roster } = identity;
  const isFounder = origin instanceof Founding;
  const hasJoined = roster?.joinSecret === null;
  if (!hasJoined && !(await hasMemberFile(directory))) {
    const configuration = initialConfiguration(isFounder ? members : []);
    if (isFounder) origin.assertPossible(clusterId, configuration.voters);
    await initStorage({ directory, clusterId, memberId, configuration, allowOtherFiles: roster !== undefined });
  }
  const checkFormat = (state: StateStore): void => {
    try {
      assertCurrentFormat(directory, state);
    } catch (error) {
      throw explainStateError(error, directory, 'corrupt');
    }
  };
  const storage = await openStorage({ directory, clusterId, memberId, bufferScale, checkFormat });
  try {
    if (!hasParticipated(storage)) {
      if (isFounder) origin.assertPossible(clusterId, storage.log.recovered.configuration.voters);
      else if (origin.by === 'none')
        throw new OptionError(`member ${memberId} has not joined yet: pass its join token`);
    }
    const enrollment = isFounder ? origin.method(clusterId) : origin;
    return { storage, enrollment, key: await openMemberKey(directory, storage) };
  } catch (error) {
    await storage.close();
    throw error;
  }
}
