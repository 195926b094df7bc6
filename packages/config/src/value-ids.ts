import { parseJson } from '@conclave/formats';
import { childrenOf, exactNumber, type JsonArray, type JsonNode, type JsonObject, textOf } from './json-text.ts';

/**
 * Numbers JSON values, so that equal ones get the same ID. Ignores formatting, field order and notation. A container
 * keeps its ID, so it can belong to only one instance.
 */
export class ValueIds {
  readonly #bySignature = new Map<string, number>();
  readonly #byNumeral = new Map<string, number>();

  of(node: JsonNode): number {
    if (node.kind === 'scalar') return this.#ofScalar(textOf(node));
    if (node.id !== null) return node.id;
    // A loop instead of recursion, because the depth has no limit. Each container comes after the one that holds it.
    const containers = [node];
    for (const container of containers) {
      const children = container.kind === 'array' ? container.items : container.members.map(({ value }) => value);
      for (const child of children) if (child.kind !== 'scalar') containers.push(child);
    }
    for (const container of containers.toReversed()) {
      const parts = this.partsOf(container);
      container.id = this.#intern(
        container.kind === 'array' ? `[${parts.join()}` : `{${parts.map(String).toSorted().join()}`,
      );
    }
    return node.id!;
  }

  /** Returns one mark for each item or field of a container, which equal items or fields share. */
  partsOf(node: JsonArray | JsonObject): (number | string)[] {
    if (node.kind === 'array') return node.items.map((item) => this.of(item));
    return [...childrenOf(node)].map(([name, value]) => `${this.#intern(`"${name}`)}:${this.of(value)}`);
  }

  #ofScalar(text: string): number {
    if (text[0] === '"') return this.#intern(text.includes('\\') ? `"${JSON.parse(text)}` : text.slice(0, -1));
    let id = this.#byNumeral.get(text);
    if (id === undefined) this.#byNumeral.set(text, (id = this.#intern(signatureOfLiteral(text))));
    return id;
  }

  #intern(signature: string): number {
    let id = this.#bySignature.get(signature);
    if (id === undefined) this.#bySignature.set(signature, (id = this.#bySignature.size));
    return id;
  }
}

/** The notation of a long number decides whether readers get a `number` or a `bigint`. */
function signatureOfLiteral(text: string): string {
  if (!/^[-\d]/.test(text)) return text;
  return text.length > 15 && typeof parseJson(text) === 'bigint' ? `${exactNumber(text)}n` : exactNumber(text);
}
