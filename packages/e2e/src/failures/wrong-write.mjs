// Preload with `node --import` to plant a bug: member N flips a bit in each value that it writes to the key `wrong/N`.
import { register } from 'node:module';
import { isMainThread } from 'node:worker_threads';

const original = 'this.#blocks.append(origin,';

if (isMainThread) {
  const key = `wrong/${process.argv[process.argv.indexOf('--id') + 1]}`;
  globalThis.plantedAppend = (blocks, origin, fields) => {
    const isHit = fields.key.length === key.length && Buffer.from(fields.key).toString() === key;
    return blocks.append(origin, isHit ? { ...fields, value: fields.value.map((byte) => byte ^ 1) } : fields);
  };
  register(import.meta.url);
}

/** The module hook, which runs in another thread. */
export async function load(url, context, nextLoad) {
  const loaded = await nextLoad(url, context);
  const source = Buffer.from(loaded.source ?? '').toString();
  if (!source.includes(original)) return loaded;
  return { ...loaded, source: source.replace(original, 'plantedAppend(this.#blocks, origin,') };
}
