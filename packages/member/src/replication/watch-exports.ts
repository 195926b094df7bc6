import type { SnapshotExport } from '@conclave/storage';
import type { StateExporter } from './divergence/divergence-detector.ts';

/** Returns an exporter that also passes each failed read of a backup or a snapshot to `onError`. */
export function watchExports(exporter: StateExporter, onError: (error: unknown) => void): StateExporter {
  const watch = (exported: SnapshotExport): SnapshotExport => ({
    meta: exported.meta,
    extent: exported.extent.bind(exported),
    release: exported.release.bind(exported),
    async *chunks(from) {
      try {
        yield* exported.chunks(from);
      } catch (error) {
        onError(error);
        throw error;
      }
    },
  });
  return {
    async exportChecked(rewrite) {
      try {
        return watch(await exporter.exportChecked(rewrite));
      } catch (error) {
        onError(error);
        throw error;
      }
    },
  };
}
