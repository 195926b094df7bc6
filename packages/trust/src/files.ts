export { makeDirectory, resolveDestination } from './files/destination.ts';
export {
  appendToFile,
  type OutputFile,
  openOutputFile,
  syncDirectory,
  writeAll,
  writeOutputFile,
} from './files/output-file.ts';
export { onTemporaryPath, removeTemporaryPaths, type TemporaryPath, temporaryPath } from './files/temporary-path.ts';
