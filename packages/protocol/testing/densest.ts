import { ClientMessage } from '../src/messages/message.ts';
import type { Schema } from '../src/schema/schema.ts';

/** For each type of client message that has a list, the one with the most objects for its bytes. */
export function densestMessages(): ClientMessage[] {
  const { shape } = ClientMessage;
  const messages = (shape.kind === 'union' ? shape.variants : []).map((variant) => densest(variant) as ClientMessage);
  return messages.filter((message) => Object.values(message).some(Array.isArray));
}

/** Returns a value with full lists of the smallest elements. */
function densest({ shape }: Schema): unknown {
  switch (shape.kind) {
    case 'struct': {
      const fields = Object.entries(shape.fields).map(([name, field]) => [name, densest(field)]);
      return { ...(shape.tag && { [shape.tag.property]: shape.tag.name }), ...Object.fromEntries(fields) };
    }
    case 'list':
      return Array.from({ length: shape.max }, () => densest(shape.inner));
    case 'union':
      return densest(shape.variants[0] as Schema);
    case 'nullable':
    case 'refined':
      return densest(shape.inner);
    case 'choice':
      return Object.keys(shape.numbers)[0];
    case 'bytes':
      return new Uint8Array(shape.min);
    case 'integer':
      return shape.min;
    case 'boolean':
      return false;
    case 'record':
      return {};
    case 'string':
      return 'a';
  }
}
