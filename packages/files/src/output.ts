export { makeDirectory, resolveDestination } from './output/destination.ts';
export { appendToFile, type OutputFile, openOutputFile, writeAll, writeOutputFile } from './output/output-file.ts';
export { moveOver, openReplacement, renameDurably, replaceDataFile, syncDirectory } from './output/replacement.ts';
export { onTemporaryPath, removeTemporaryPaths, type TemporaryPath, temporaryPath } from './output/temporary-path.ts';
