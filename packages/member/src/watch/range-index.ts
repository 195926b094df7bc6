/** A half-open range of keys, as Latin-1 strings. */
interface Span {
  readonly start: string;
  readonly end: string;
}

/** Sorts after every key, because no byte is this large. */
export const afterAllKeys = '\u0100';

interface Node<T> extends Span {
  readonly value: T;
  left: Node<T> | null;
  right: Node<T> | null;
  height: number;
  /** The largest end in this subtree. */
  maxEnd: string;
}

/**
 * An interval tree: an AVL tree ordered by range start, in which each node stores the largest end of its subtree. It
 * maps each range to one value, and finds the ranges that contain a key without visiting them all.
 */
export class RangeIndex<T> {
  #root: Node<T> | null = null;

  get isEmpty(): boolean {
    return this.#root === null;
  }

  get(span: Span): T | undefined {
    let node = this.#root;
    while (node !== null) {
      const side = compareSpans(span, node);
      if (side === 0) return node.value;
      node = side < 0 ? node.left : node.right;
    }
    return undefined;
  }

  /** The range must not be in the index yet. */
  insert(span: Span, value: T): void {
    this.#root = insertNode(this.#root, { ...span, value, left: null, right: null, height: 1, maxEnd: span.end });
  }

  remove(span: Span): void {
    this.#root = removeNode(this.#root, span);
  }

  /**
   * Calls `onMatch` for every range that contains `key`, except those that start at or before `after`. The callback
   * must not modify the index.
   */
  match(key: string, onMatch: (value: T) => void, after: string | null = null): void {
    visit(this.#root, key, after, onMatch);
  }
}

function visit<T>(node: Node<T> | null, key: string, after: string | null, onMatch: (value: T) => void): void {
  if (node === null || node.maxEnd <= key) return;
  if (after !== null && node.start <= after) return visit(node.right, key, after, onMatch);
  visit(node.left, key, after, onMatch);
  if (node.start > key) return;
  if (key < node.end) onMatch(node.value);
  visit(node.right, key, after, onMatch);
}

function compareSpans(a: Span, b: Span): number {
  if (a.start !== b.start) return a.start < b.start ? -1 : 1;
  if (a.end === b.end) return 0;
  return a.end < b.end ? -1 : 1;
}

function insertNode<T>(node: Node<T> | null, added: Node<T>): Node<T> {
  if (node === null) return added;
  if (compareSpans(added, node) < 0) node.left = insertNode(node.left, added);
  else node.right = insertNode(node.right, added);
  return rebalance(node);
}

function removeNode<T>(node: Node<T> | null, span: Span): Node<T> | null {
  if (node === null) return null;
  const side = compareSpans(span, node);
  if (side < 0) node.left = removeNode(node.left, span);
  else if (side > 0) node.right = removeNode(node.right, span);
  else if (node.left === null) return node.right;
  else if (node.right === null) return node.left;
  else {
    // Replace the node with its in-order successor.
    let next = node.right;
    while (next.left !== null) next = next.left;
    next.right = removeNode(node.right, next);
    next.left = node.left;
    return rebalance(next);
  }
  return rebalance(node);
}

function rebalance<T>(node: Node<T>): Node<T> {
  const balance = balanceOf(node);
  if (balance > 1) {
    if (balanceOf(node.left!) < 0) node.left = rotateLeft(node.left!);
    return rotateRight(node);
  }
  if (balance < -1) {
    if (balanceOf(node.right!) > 0) node.right = rotateRight(node.right!);
    return rotateLeft(node);
  }
  return updateNode(node);
}

function balanceOf<T>({ left, right }: Node<T>): number {
  return (left?.height ?? 0) - (right?.height ?? 0);
}

function rotateRight<T>(node: Node<T>): Node<T> {
  const top = node.left!;
  node.left = top.right;
  top.right = updateNode(node);
  return updateNode(top);
}

function rotateLeft<T>(node: Node<T>): Node<T> {
  const top = node.right!;
  node.right = top.left;
  top.left = updateNode(node);
  return updateNode(top);
}

function updateNode<T>(node: Node<T>): Node<T> {
  const { end, left, right } = node;
  node.height = Math.max(left?.height ?? 0, right?.height ?? 0) + 1;
  node.maxEnd = end;
  if (left !== null && left.maxEnd > node.maxEnd) node.maxEnd = left.maxEnd;
  if (right !== null && right.maxEnd > node.maxEnd) node.maxEnd = right.maxEnd;
  return node;
}
