/** A folder for backups, on a disk or in a bucket. A name is relative to the folder and has no slash. */
export interface BackupStore extends Disposable {
  /** Returns the path or URL of a file. */
  locate(name: string): string;
  /** Returns the names of the files in the folder, in any order. Files in subfolders are left out. */
  list(): Promise<string[]>;
  read(name: string): AsyncIterable<Uint8Array>;
  /** Creates the file once all of its bytes are stored. */
  write(name: string, bytes: AsyncIterable<Uint8Array>): Promise<void>;
  delete(name: string): Promise<void>;
}

/** Only files that match this pattern are ever pruned. */
const backupNamePattern = /^backup-\d{8}T\d{9}Z\.snapshot(?:\.age)?$/;

export function backupName(time: Date, isEncrypted: boolean): string {
  return `backup-${time.toISOString().replaceAll(/[-:.]/g, '')}.snapshot${isEncrypted ? '.age' : ''}`;
}

/** Returns the names of the scheduled backups, oldest first. */
export async function listBackups(store: BackupStore): Promise<string[]> {
  return (await store.list()).filter((name) => backupNamePattern.test(name)).toSorted();
}
