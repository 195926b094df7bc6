import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { EnrollmentMethod } from '@conclave/member';
import { initStorage, openStorage, readIdentity, type Storage } from '@conclave/storage';
import { haveSameFounders } from './config/cluster-id.ts';
import { Founding } from './config/founding.ts';
import { foundingConfiguration, type MemberIdentity, type MemberOptions } from './config/options.ts';
import { hasParticipated, type MemberKey, openMemberKey } from './peers/member-key.ts';

export interface DataDirectory {
  readonly storage: Storage;
  readonly key: MemberKey;
  readonly enrollment: EnrollmentMethod;
}

/** Opens a member's directory, creating it on first start. Rejects with OptionError or StorageError. */
export async function openDataDirectory(options: MemberOptions, identity: MemberIdentity): Promise<DataDirectory> {
  const { directory } = options;
  const memberId = identity.id;
  const founding = 'join' in options ? null : new Founding(options);
  let clusterId = founding?.newClusterId() ?? identity.clusterId;
  if (existsSync(join(directory, 'member.json'))) {
    // A founder's options determine only a part of the ID. The directory records the rest.
    const stored = (await readIdentity(directory)).clusterId;
    if (founding !== null && haveSameFounders(stored, clusterId)) clusterId = stored;
  } else {
    founding?.assertPossible(clusterId);
    await initStorage({ directory, clusterId, memberId, configuration: foundingConfiguration(identity) });
  }
  const storage = await openStorage({ directory, clusterId, memberId });
  try {
    if (!hasParticipated(storage)) founding?.assertPossible(clusterId);
    const enrollment = identity.token ?? founding?.method(clusterId) ?? { by: 'none' };
    return { storage, enrollment, key: await openMemberKey(directory, storage) };
  } catch (error) {
    await storage.close();
    throw error;
  }
}
