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
