// One changed ID is hard to find in two long lists, so a review shortens them and names their changes.

import { type Condition, itemsOf } from './conditions.ts';
import type { Rule } from './rules.ts';
import { isUnambiguous } from './words.ts';

/** Two lists are versions of each other, and are shortened, if they have this many items in common. */
const minUnchangedItems = 6;
const shownItems = 3;

export interface ListChanges {
  /** The text that replaces a list, which is the same for both of its versions. */
  readonly shortened: ReadonlyMap<Condition, string>;
  readonly lines: readonly { readonly kind: 'added' | 'removed'; readonly line: string }[];
}

/** Compares the long lists that have the same attribute and operator, in the order of their rules. */
export function compareLists(before: readonly Rule[], after: readonly Rule[]): ListChanges {
  const shortened = new Map<Condition, string>();
  const old = longListsOf(before);
  const lines = [...longListsOf(after)].flatMap(([subject, lists]) =>
    lists.flatMap(({ condition, items, ruleNumber }, index) => {
      const previous = old.get(subject)?.[index];
      const unchanged = [...(previous?.items ?? [])].filter((item) => items.has(item));
      if (previous === undefined || unchanged.length < minUnchangedItems) return [];
      const text = `${unchanged.slice(0, shownItems).join(', ')}, … (${unchanged.length} unchanged)`;
      shortened.set(previous.condition, text).set(condition, text);
      const removed = [...previous.items].filter((item) => !items.has(item));
      const added = [...items].filter((item) => !previous.items.has(item));
      const place = `"${subject}" in rule ${ruleNumber}`;
      return [
        ...(removed.length > 0
          ? [{ kind: 'removed', line: `Removed from ${place}: ${removed.join(', ')}` } as const]
          : []),
        ...(added.length > 0 ? [{ kind: 'added', line: `Added to ${place}: ${added.join(', ')}` } as const] : []),
      ];
    }),
  );
  return { shortened, lines };
}

interface List {
  readonly condition: Condition;
  readonly items: ReadonlySet<string>;
  readonly ruleNumber: number;
}

/** Groups the lists by their attribute and operator. */
function longListsOf(rules: readonly Rule[]): Map<string, List[]> {
  const groups = new Map<string, List[]>();
  for (const [index, { conditions }] of rules.entries()) {
    for (const condition of conditions) {
      if ('json' in condition || !isUnambiguous(condition)) continue;
      const items = new Set(itemsOf(condition));
      if (items.size < minUnchangedItems) continue;
      const subject = `${condition.attribute} ${condition.operator}`;
      const group = groups.get(subject) ?? [];
      // Changes are named by their subject and rule, so a second such list stays in full.
      if (group.at(-1)?.ruleNumber !== index + 1) group.push({ condition, items, ruleNumber: index + 1 });
      groups.set(subject, group);
    }
  }
  return groups;
}
