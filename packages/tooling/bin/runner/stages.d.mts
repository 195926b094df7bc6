export function selectShard(paths: readonly string[], shard: { index: number; total: number }): string[];
