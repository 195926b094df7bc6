// Decides which instance runs which shard. An instance is known by the ID of its session.

/** The instances, oldest first, each with the shards that it cannot take. */
export type Instances = ReadonlyMap<number, readonly number[]>;

/**
 * Returns the owner of each shard. Shares differ by at most one, and a shard keeps its owner in `previous` unless that
 * owner has left or has too many. There must be an instance.
 */
export function planShards(count: number, instances: Instances, previous: readonly number[]): number[] {
  const loads = new Map(instances.keys().map((id) => [id, 0]));
  const plan = Array.from({ length: count }, () => 0);
  const loadOf = (id: number): number => loads.get(id) as number;
  const canTake = (id: number, shard: number): boolean => instances.get(id)?.includes(shard) === false;
  const give = (id: number, shard: number): void => {
    plan[shard] = id;
    loads.set(id, loadOf(id) + 1);
  };
  const share = Math.floor(count / instances.size);
  let extras = count % instances.size;
  // The shards that only some instances can take come first, so that an owner with too many gives up another one.
  const restricted = [...instances.values()].flat().filter((shard) => shard < count);
  const orphans: number[] = [];
  for (const shard of new Set([...restricted, ...plan.keys()])) {
    const owner = previous[shard] ?? 0;
    const mayKeep = canTake(owner, shard) && (loadOf(owner) < share || (loadOf(owner) === share && extras-- > 0));
    if (mayKeep) give(owner, shard);
    else orphans.push(shard);
  }
  const ids = [...instances.keys()];
  for (const shard of orphans) {
    const able = ids.filter((id) => canTake(id, shard));
    const owner = (able.length > 0 ? able : ids).reduce((best, id) => (loadOf(id) < loadOf(best) ? id : best));
    give(owner, shard);
  }
  return plan;
}
