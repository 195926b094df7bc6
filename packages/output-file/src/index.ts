export { makeDirectory, resolveDestination } from './destination.ts';
export { standardError } from './line-writer.ts';
export { appendToFile, type OutputFile, openOutputFile, writeOutputFile } from './output-file.ts';
export { onTemporaryPath, removeTemporaryPaths, temporaryPath } from './temporary-path.ts';
