/**
 * Reorders items so that every prefix of the result is shared evenly among groups, and each group's share among its
 * subgroups. `pathOf` returns an item's group, subgroup and so on. The items of a subgroup keep their order.
 */
export function inFairOrder<T>(
  items: readonly T[],
  pathOf: (item: T) => readonly (string | null)[],
  weightOf: (item: T) => number = () => 1,
): T[] {
  const rows = items.map((item) => ({ item, path: pathOf(item), weight: weightOf(item), turn: 0 }));
  for (let depth = rows[0]?.path.length ?? 0; depth > 0; depth--) {
    const totals = new Map<string, number>();
    for (const row of rows) {
      const group = JSON.stringify(row.path.slice(0, depth));
      row.turn = (totals.get(group) ?? 0) + row.weight;
      totals.set(group, row.turn);
    }
    rows.sort((a, b) => a.turn - b.turn);
  }
  return rows.map(({ item }) => item);
}
