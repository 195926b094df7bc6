import type { SnapshotStore } from '@conclave/storage';

type Track = <T>(operation: () => Promise<T>) => Promise<T>;

/** Wraps a snapshot store so that each of its asynchronous operations runs through `track`. */
export function trackSnapshots(snapshots: SnapshotStore, track: Track, onExport: () => void): SnapshotStore {
  return {
    get exports() {
      return snapshots.exports;
    },
    get staging() {
      return snapshots.staging;
    },
    export: async (rewrite) =>
      track(async () => {
        const snapshot = await snapshots.export(rewrite);
        onExport();
        return {
          meta: snapshot.meta,
          extent: async (next) => track(async () => snapshot.extent(next)),
          release: async () => track(async () => snapshot.release()),
          chunks: (from) => {
            const chunks = snapshot.chunks(from)[Symbol.asyncIterator]();
            return { [Symbol.asyncIterator]: () => ({ next: async () => track(async () => chunks.next()) }) };
          },
        };
      }),
    stage: async (meta) =>
      track(async () => {
        const staging = await snapshots.stage(meta);
        return {
          meta,
          get next() {
            return staging.next;
          },
          get finished() {
            return staging.finished;
          },
          write: async (chunk) => track(async () => staging.write(chunk)),
          finish: async () => track(async () => staging.finish()),
          abort: async () => track(async () => staging.abort()),
        };
      }),
  };
}
