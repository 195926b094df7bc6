export { makeDirectory, resolveDestination } from './files/destination.ts';
export { appendToFile, type OutputFile, openOutputFile, writeAll, writeOutputFile } from './files/output-file.ts';
export { moveOver, openReplacement, renameDurably, replaceDataFile } from './files/replacement.ts';
export { syncDirectory } from './files/sync-directory.ts';
export { onTemporaryPath, removeTemporaryPaths, type TemporaryPath, temporaryPath } from './files/temporary-path.ts';
