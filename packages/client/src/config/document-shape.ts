// What a document costs an application depends on its shape more than on its length. A schema copies every object, and
// reports every missing field. Members share this check, so that they refuse such a value for a managed document.

const maxDepth = 100;
const maxValues = 250_000;
const maxContainers = 50_000;
/** A copy of `{"1000":0}` takes 12 KB, because V8 reserves room for all lower numbers. It stops that at this number. */
const maxDenseNumber = 5_000;
/** About 48 MB for each copy of the document. */
const maxNumberSum = 4_000_000;

/** Returns why parsed JSON is too costly for an application, or `null`. The text completes a sentence about it. */
export function findShapeProblem(document: unknown): string | null {
  let [values, containers, numberSum] = [0, 0, 0];
  const visit = (value: unknown, depth: number): string | null => {
    if (++values > maxValues) return `has more than ${maxValues} values`;
    if (typeof value !== 'object' || value === null) return null;
    if (depth > maxDepth) return `has more than ${maxDepth} levels of nesting`;
    if (++containers > maxContainers) return `has more than ${maxContainers} objects and arrays`;
    const numbers = Array.isArray(value) ? [] : Object.keys(value).map(Number);
    numberSum += numbers.reduce((max, number) => (number > max && number < maxDenseNumber ? number : max), 0);
    if (numberSum > maxNumberSum) return `has numbers as field names that add up to more than ${maxNumberSum}`;
    return Object.values(value).reduce((found: string | null, child) => found ?? visit(child, depth + 1), null);
  };
  return visit(document, 1);
}
