// JSON documents with the mix of names, numbers and identifiers that a routing table has. They compress to a quarter.
import { randomBytes, randomInt, randomUUID } from 'node:crypto';
import { z } from 'zod';

/** How each version differs from the one before it. `random` is no JSON, and cannot be compressed. */
export type Edit = 'one field' | 'rewritten' | 'random';

const services = ['checkout', 'billing', 'search', 'catalog', 'identity', 'media', 'shipping', 'reviews', 'inventory'];
const regions = ['eu-west-1', 'eu-central-1', 'us-east-2', 'us-west-1', 'ap-south-1'];
const pick = (names: readonly string[]): string => names[randomInt(names.length)]!;

const routeSchema = z.object({
  id: z.uuid(),
  path: z.string().startsWith('/'),
  upstream: z.string(),
  enabled: z.boolean(),
  weight: z.number().min(0).max(100),
  timeoutMs: z.int().positive(),
  regions: z.array(z.string()),
});
const documentSchema = z.object({ routes: z.array(routeSchema) });

type Route = z.infer<typeof routeSchema>;

function createRoute(): Route {
  return {
    id: randomUUID(),
    path: `/api/v${randomInt(1, 4)}/${pick(services)}/${randomInt(100_000).toString(36)}`,
    upstream: `https://${pick(services)}-${randomInt(40)}.${pick(regions)}.example.com:${randomInt(8_000, 9_000)}`,
    enabled: randomInt(5) > 0,
    weight: randomInt(1_000) / 10,
    timeoutMs: randomInt(1, 300) * 50,
    regions: Array.from({ length: randomInt(1, 4) }, () => pick(regions)),
  };
}

function createRoutes(bytes: number): Route[] {
  const routes: Route[] = [];
  for (let size = 0; size < bytes; size += JSON.stringify(routes.at(-1)).length + 1) routes.push(createRoute());
  return routes;
}

/** Yields versions of a document of about this size. */
export function* versionsOf(bytes: number, edit: Edit): Generator<Buffer, never> {
  for (let routes = createRoutes(bytes); ;) {
    yield edit === 'random' ? randomBytes(bytes) : Buffer.from(JSON.stringify({ routes }));
    if (edit === 'rewritten') routes = createRoutes(bytes);
    else routes[randomInt(routes.length)]!.timeoutMs += randomInt(1, 10_000);
  }
}

const decoder = new TextDecoder();

/** Does what an application does with a document. Throws if it is invalid. */
export function parseAndValidate(value: Uint8Array): void {
  documentSchema.parse(JSON.parse(decoder.decode(value)));
}
