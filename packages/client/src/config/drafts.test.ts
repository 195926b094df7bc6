import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parseJson } from '../text.ts';
import { Drafts } from './drafts.ts';
import { exactNumber, type JsonNode, locateJson, textOf } from './json-text.ts';

/** Fields that the schema of the callback does not know. */
const unknown = /^_[a-z]/;

/** Strips unknown fields, as Zod's `z.object()` does. */
function stripUnknown(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(stripUnknown);
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries(value).filter(([name]) => !unknown.test(name));
  return Object.fromEntries(fields.map(([name, field]) => [name, stripUnknown(field)]));
}

type Read = (value: unknown) => unknown;

/** Changes a document as `config.update` does, without a cluster. */
function edit(text: string, change: (current: never) => unknown, read: Read = stripUnknown): string {
  const drafts = new Drafts([{ name: 'd', text, value: read(parseJson(text)) }]);
  const argument = drafts.values[0];
  const returned = change(argument as never);
  const next = returned === undefined ? argument : returned;
  const written = drafts.write(0, next);
  if (written !== text) drafts.verify(0, written, read(parseJson(written)));
  return written;
}

function rejects(text: string, change: (current: never) => unknown, path: string, read?: Read): void {
  assert.throws(
    () => edit(text, change, read),
    (error: { code?: string; message?: string; details?: { path?: string } }) => {
      assert.deepEqual([error.code, error.details?.path], ['INVALID_ARGUMENT', path], error.message);
      return true;
    },
  );
}

type Limits = { limit: number; extra?: unknown };

test('only the changed value is written: digits, unknown fields, escapes, order and formatting stay', () => {
  const text =
    '\ufeff{\r\n\t"account" : 9007199254740993,\r\n\t"limit": 1.50, "_new": {"x":1e400},\r\n\t"e": "\\u0041\\/"\r\n}\r\n';
  const expected = text.replace('1.50', '2');
  assert.equal(
    edit(text, (current: Limits) => ({ ...current, limit: 2 })),
    expected,
  );
  assert.equal(
    edit(text, (current: Limits) => void (current.limit = 2)),
    expected,
  );
  assert.equal(
    edit(text, (current: Limits) => structuredClone({ ...current, limit: 2 })),
    expected,
  );
  assert.equal(
    edit(text, (current: Limits) => current),
    text,
  );
});

test('new fields and elements follow the formatting of their neighbors', () => {
  const pretty = '{\n  "a": {\n    "b": [\n      1\n    ],\n    "c": []\n  }\n}\n';
  type Document = { a: { b: number[]; c: unknown[]; d?: unknown } };
  const grown = edit(pretty, ({ a }: Document) => {
    a.b.push(2);
    a.c.push({ e: 1 });
    a.d = { f: [3] };
  });
  const value = { a: { b: [1, 2], c: [{ e: 1 }], d: { f: [3] } } };
  assert.equal(grown, `${JSON.stringify(value, null, 2)}\n`);
  assert.equal(
    edit(grown, ({ a }: Document) => ({ a: { b: [], c: a.c.slice(1) } })),
    '{\n  "a": {\n    "b": [],\n    "c": []\n  }\n}\n',
  );
  assert.equal(
    edit('{"a": [1]}', (current: { a: unknown[]; b?: number }) => ({ a: [...current.a, 2, [3, 4]], b: 5 })),
    '{"a": [1, 2, [3, 4]], "b": 5}',
  );
  assert.equal(
    edit('{}', () => ({ a: 1, b: 2 })),
    '{"a":1,"b":2}',
  );
  assert.equal(
    edit('{ "a": 1, "b": 2 }', ({ b }: Record<string, number>) => ({ b: b as number })),
    '{ "b": 2 }',
  );
});

type Host = { host: string; port: number };
type Hosts = { hosts: Host[] };
const a = '{"host":"a", "port":1, "_secret":"A"}';
const b = '{"host":"b", "port":2, "_secret":"B"}';
const hosts = `{"hosts":[${a}, ${b}]}`;

test('hidden data follows the elements that the callback keeps, moves, copies or changes', () => {
  const changes: [(current: Hosts) => unknown, string][] = [
    [(current) => void current.hosts.push(current.hosts.shift() as Host), `${b}, ${a}`],
    [(current) => ({ hosts: current.hosts.filter(({ host }) => host !== 'a') }), b],
    [
      (current) => ({ hosts: current.hosts.map((host) => ({ ...host, port: host.port + 7 })) }),
      `${a.replace('1', '8')}, ${b.replace('2', '9')}`,
    ],
    [(current) => ({ hosts: current.hosts.slice(1).map((host) => ({ ...host, host: 'c' })) }), b.replace('"b"', '"c"')],
    [(current) => ({ hosts: [{ host: 'c', port: 3 }, ...current.hosts] }), `{"host":"c","port":3}, ${a}, ${b}`],
    [
      (current) => ({ hosts: [...current.hosts, { ...current.hosts[0], host: 'c' }] }),
      `${a}, ${b}, ${a.replace('"a"', '"c"')}`,
    ],
    [(current) => ({ hosts: structuredClone(current.hosts).toReversed() }), `${b}, ${a}`],
    [
      (current) => void (current.hosts.shift(), Object.assign(current.hosts[0] as Host, { port: 9 })),
      b.replace('2', '9'),
    ],
  ];
  for (const [change, expected] of changes) {
    const written = edit(hosts, (current: Hosts) => {
      const returned = change(current);
      return Array.isArray(returned) ? undefined : returned;
    });
    assert.equal(written, `{"hosts":[${expected}]}`, change.toString());
  }
});

test('elements that look equal to the callback can change places', () => {
  const text = '[{"a":1,"_x":1}, {"a":1,"_x":2}]';
  assert.equal(
    edit(text, (current: object[]) => current.toReversed()),
    '[{"a":1,"_x":2}, {"a":1,"_x":1}]',
  );
  assert.equal(
    edit(text, ([, second]: object[]) => [second]),
    '[{"a":1,"_x":2}]',
  );
  rejects(text, () => [{ a: 1 }], '');
});

test('an object that moves to another field keeps its own hidden data', () => {
  type Pair = { first: Host; second: Host };
  const text = `{"first":${a},"second":${b}}`;
  assert.equal(
    edit(text, ({ first, second }: Pair) => ({ first: second, second: first })),
    `{"first":${b},"second":${a}}`,
  );
  assert.equal(
    edit(text, (current: Pair) => ({ ...current, third: current.first })),
    `{"first":${a},"second":${b},"third":${a}}`,
  );
  const two = new Drafts([
    { name: 'one', text: `[${a}]`, value: [{ host: 'a', port: 1 }] },
    { name: 'two', text: '[]', value: [] },
  ]);
  const [one] = two.values as [Host[]];
  assert.deepEqual([two.write(0, []), two.write(1, one)], ['[]', `[${a}]`], 'also to another document');
});

test('rebuilt elements are matched by value, id, key or name, and rejected if that is ambiguous', () => {
  type Rule = { id?: number; name?: string; limit: number };
  const text = '[{"id":1,"limit":5,"_x":1}, {"id":2,"limit":7,"_x":2}]';
  const built = edit(text, (rules: Rule[]) => rules.map(({ id, limit }) => ({ limit: limit + 1, id: id as number })));
  assert.equal(built, '[{"id":1,"limit":6,"_x":1}, {"id":2,"limit":8,"_x":2}]');
  const replaced = edit(text, ([, second]: Rule[]) => [second, { id: 3, limit: 0 }]);
  assert.equal(replaced, '[{"id":2,"limit":7,"_x":2}, {"id":3,"limit":0}]');
  const inPlace = edit(text, ([, second]: Rule[]) => [{ id: 3, limit: 0 }, second]);
  assert.equal(inPlace, '[{"id":3,"limit":0}, {"id":2,"limit":7,"_x":2}]', 'nothing of the element that was there');
  rejects(text, () => [{ id: 3, limit: 0 }], '/0');
  rejects(
    hosts,
    (current: Hosts) => ({ hosts: current.hosts.map(({ host, port }) => ({ host, port: port + 1 })) }),
    '/hosts/0',
  );
  rejects(
    hosts,
    ({ hosts: [first, second] }: Hosts) => ({ hosts: [first, { host: 'b', port: (second as Host).port + 1 }] }),
    '/hosts/1',
  );
  // Nothing is lost here.
  assert.equal(
    edit('{"hosts":[{"host":"a"}]}', () => ({ hosts: [{ host: 'c' }] })),
    '{"hosts":[{"host":"c"}]}',
  );
  assert.equal(
    edit(hosts, () => ({ hosts: [] })),
    '{"hosts":[]}',
  );
});

test('numbers that JavaScript rounds keep their digits, and are never copied in rounded form', () => {
  const text = '{"n":[9007199254740993,9007199254740992,5],"big":1e400,"tiny":0.12345678901234567890}';
  type Numbers = { n: number[]; big: number; tiny: number; copy?: number };
  assert.equal(
    edit(text, (current: Numbers) => ({ ...current, n: current.n.slice(0, 2) })),
    text.replace(',5', ''),
  );
  assert.equal(
    edit(text, (current: Numbers) => ({ ...current, tiny: 1 })),
    text.replace('0.12345678901234567890', '1'),
  );
  rejects(text, (current: Numbers) => ({ ...current, n: current.n.slice(1) }), '/n');
  rejects(text, (current: Numbers) => ({ ...current, copy: current.n[0] }), '/copy');
  rejects(text, (current: Numbers) => ({ ...current, copy: current.tiny }), '/copy');
  rejects(text, (current: Numbers) => ({ ...current, copy: current.big }), '/copy');
  assert.equal(
    edit('{"x":0.10000000000000001}', (current: Numbers) => ({ ...current, copy: 0.1 })),
    '{"x":0.10000000000000001,"copy":0.1}',
  );
});

test('a new value that JSON cannot represent is rejected with its path', () => {
  const given = (value: unknown) => (current: Limits) => ({ ...current, extra: { deep: [value] } });
  const values = [undefined, NaN, Infinity, -Infinity, 5n, Symbol('s'), () => 1, new Map([[1, 2]]), new Set([1])];
  const objects = [
    /a/,
    Promise.resolve(1),
    Uint8Array.of(1),
    new (class {
      readonly #hidden = 1;
      get it() {
        return this.#hidden;
      }
    })(),
  ];
  for (const value of [...values, ...objects]) rejects('{"limit":1}', given(value), '/extra/deep/0');
  // An absent field and an undefined one are the same, as for JSON.stringify.
  assert.equal(
    edit('{"limit":1,"extra":2}', () => ({ limit: 1, extra: undefined })),
    '{"limit":1}',
  );
  assert.equal(
    edit('{"limit":1}', (current: Limits) => ({ ...current, extra: new Date(0) })),
    '{"limit":1,"extra":"1970-01-01T00:00:00.000Z"}',
  );
  const collected: Read = (value) => ({ ...(value as Limits), extra: new Set((value as { extra: number[] }).extra) });
  const text = '{"limit":1,"extra":[1]}';
  assert.equal(
    edit(text, (current: Limits) => ({ ...current, limit: 2 }), collected),
    '{"limit":2,"extra":[1]}',
  );
  rejects(text, ({ extra }: { extra: Set<number> }) => void extra.add(2), '/extra', collected);
  const circular = (current: Limits): void => void (current.extra = current);
  assert.throws(() => edit('{"limit":1}', circular), { code: 'INVALID_ARGUMENT' });
});

test('-0 equals 0, and is written as 0', () => {
  assert.equal(
    edit('[-0,0]', ([first, second]: number[]) => [-(first as number), -(second as number)]),
    '[-0,0]',
  );
  assert.equal(
    edit('[1]', () => [-0]),
    '[0]',
  );
});

test('a field named __proto__ is treated like any other', () => {
  const text = '{"__proto__":{"a":1,"_b":2},"limit":1}';
  assert.equal(
    edit(text, (current: Limits) => ({ ...current, limit: 2 })),
    text.replace('"limit":1', '"limit":2'),
  );
  const changed = edit(text, (current: object) => {
    const inner = Object.getOwnPropertyDescriptor(current, '__proto__')?.value as { a: number };
    inner.a = 3;
  });
  assert.equal(changed, text.replace('"a":1', '"a":3'));
  assert.equal(Reflect.get({}, 'a'), undefined);
});

test('with duplicate field names, a change affects the last one and a removal affects all', () => {
  const text = '{"limit":1,"limit":2,"b":3}';
  assert.equal(
    edit(text, (current: Limits) => ({ ...current, limit: current.limit + 5 })),
    '{"limit":1,"limit":7,"b":3}',
  );
  assert.equal(
    edit(text, (current: { limit?: number }) => void delete current.limit),
    '{"b":3}',
  );
});

test('schemas may transform values, but a change that does not survive a round trip is rejected', () => {
  const defaults: Read = (value) => ({ burst: 9, ...(value as Limits) });
  assert.equal(
    edit('{"limit":1}', (current: Limits) => ({ ...current, limit: 2 }), defaults),
    '{"limit":2}',
  );
  assert.equal(
    edit('{"limit":1}', (current: Limits) => ({ ...current, burst: 3 }), defaults),
    '{"limit":1,"burst":3}',
  );
  rejects('{"limit":1}', () => ({ limit: 1 }), '/burst', defaults);

  const dated: Read = (value) => ({ at: new Date((value as { at: string }).at), n: 1 });
  const day = '{"at":"2026-01-01"}';
  assert.equal(
    edit(day, (current) => current, dated),
    day,
  );
  assert.equal(
    edit(day, ({ at }: { at: Date }) => void at.setUTCDate(2), dated),
    '{"at":"2026-01-02T00:00:00.000Z"}',
  );

  const renamed: Read = (value) => ({ perSecond: (value as { per_second: number }).per_second });
  rejects('{"per_second":5}', () => ({ perSecond: 6 }), '/perSecond', renamed);
  rejects('{"per_second":5}', () => ({}), '/perSecond', renamed);

  const area: Read = (value) => ({ ...(value as { w: number }), area: (value as { w: number }).w ** 2 });
  assert.equal(
    edit('{"w":2}', (current: { w: number }) => ({ ...current, w: 3 }), area),
    '{"w":3}',
  );
  rejects('{"w":2}', (current: { w: number }) => ({ ...current, area: 5 }), '/area', area);

  const cents: Read = (value) => ({ price: (value as { price: number }).price / 100 });
  rejects('{"price":500}', () => ({ price: 6 }), '/price', cents);
  const sorted: Read = (value) => (value as string[]).toSorted();
  assert.equal(
    edit('["b","a"]', (current: string[]) => [...current, 'c'], sorted),
    '["b","a","c"]',
  );
  rejects('["b","a"]', () => ['a', 'x'], '/0', sorted);
  const enabled: Read = (value) => (value as number[]).filter((item) => item > 0);
  rejects('[0,1]', (current: number[]) => [...current, 2], '', enabled);
});

test('error messages state the problem and the remedy', () => {
  const lower: Read = (value) => ({ mail: (value as { mail: string }).mail.toLowerCase() });
  const messageOf = (text: string, change: (current: never) => unknown, read?: Read): string => {
    try {
      return edit(text, change, read);
    } catch (error) {
      return (error as Error).message;
    }
  };
  const putHint = 'To replace the whole document, write it with put()';
  assert.equal(
    messageOf('{"mail":"a"}', () => ({ mail: 'B' }), lower),
    `config d: /mail would be "b" instead of "B", because the schema reads it differently. ${putHint}`,
  );
  assert.equal(
    messageOf(hosts, ({ hosts: [, second] }: Hosts) => ({ hosts: [{ host: 'c', port: 3 }, second] })),
    'config d: /hosts/0 either edits or replaces the stored /hosts/0, which has data that the callback cannot see. ' +
      'To change that element, change it in place or copy it with { ...element }. ' +
      'To replace it, remove it in one update and add the new one in another',
  );
  assert.equal(
    messageOf('{"n":9007199254740993}', ({ n }: { n: number }) => ({ n, m: n })),
    'config d: /m cannot be set to 9007199254740992, because the stored document has 9007199254740993, ' +
      `which JavaScript rounds to 9007199254740992. ${putHint}`,
  );
});

test('a callback that modifies its argument and accidentally returns a scalar is rejected', () => {
  rejects('[1]', (current: number[]) => current.push(2), '');
  rejects('{"limit":1}', (current: Limits) => (current.limit = 2), '');
  assert.equal(
    edit('1', (current: number) => current + 1),
    '2',
  );
  assert.equal(
    edit('{"a":1}', () => null),
    'null',
  );
});

test('a document that is nested too deeply is rejected', () => {
  const text = '['.repeat(100_000) + ']'.repeat(100_000);
  assert.throws(
    () =>
      edit(
        text,
        (current) => current,
        (value) => value,
      ),
    { code: 'INVALID_ARGUMENT' },
  );
});

// The model keeps every token of a document. Applying the same changes to it gives the expected text.
type Model = string | { readonly items: Model[] } | { readonly members: [string, Model][] };

const scalars = [
  '1',
  '1.50',
  '9007199254740993',
  '1e400',
  '-0',
  '"\\u0041"',
  '"é\\/"',
  'null',
  'true',
  '""',
  '123456789012345678901',
];
const names = fc.constantFrom('a', 'b', 'id', '__proto__', '_x', '_y');
const { model } = fc.letrec<{ model: Model }>((tie) => ({
  model: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    fc.constantFrom(...scalars),
    fc.record({ items: fc.array(tie('model'), { maxLength: 4 }) }),
    fc.record({
      members: fc.uniqueArray(fc.tuple(names, tie('model')), { maxLength: 4, selector: ([name]) => name }),
    }),
  ),
}));

function print(value: Model, space = ''): string {
  if (typeof value === 'string') return value;
  const [open, parts, close] =
    'items' in value
      ? ['[', value.items.map((item) => print(item, space)), ']']
      : ['{', value.members.map(([name, field]) => `"${name}"${space}:${print(field, space)}`), '}'];
  return `${open}${space}${parts.join(`${space},${space}`)}${parts.length === 0 ? '' : space}${close}`;
}

/** Prints a node without whitespace. With `inOneNotation`, also normalizes numbers and strings. */
function minify(node: JsonNode, inOneNotation: boolean): string {
  const inside = (value: JsonNode): string => minify(value, inOneNotation);
  if (node.kind === 'array') return `[${node.items.map(inside).join()}]`;
  if (node.kind === 'object') {
    return `{${node.members.map(({ name, value }) => `${JSON.stringify(name)}:${inside(value)}`).join()}}`;
  }
  const text = textOf(node);
  if (!inOneNotation) return text;
  return /^[-\d]/.test(text) ? exactNumber(text) : JSON.stringify(JSON.parse(text));
}

/** A copied array inside another array cannot be traced to its origin, so it may lose its notation. */
function hasNestedArrays(value: Model): boolean {
  if (typeof value === 'string') return false;
  if ('members' in value) return value.members.some(([, field]) => hasNestedArrays(field));
  return value.items.some((item) => (typeof item === 'object' && 'items' in item) || hasNestedArrays(item));
}

type Container = [value: Record<string, unknown> | unknown[], model: Exclude<Model, string>];

/** Returns each container that the callback sees, paired with its model. */
function containers(value: unknown, node: Model, found: Container[] = []): Container[] {
  if (typeof node === 'string' || typeof value !== 'object' || value === null) return found;
  found.push([value as unknown[], node]);
  if ('items' in node)
    for (const [index, item] of node.items.entries()) containers(Reflect.get(value, index), item, found);
  else {
    for (const [name, field] of node.members) {
      if (!unknown.test(name)) containers(Object.getOwnPropertyDescriptor(value, name)?.value, field, found);
    }
  }
  return found;
}

const operations = fc.array(
  fc.record({
    where: fc.nat(),
    which: fc.nat(),
    action: fc.constantFrom('set', 'add', 'remove', 'reverse', 'replace'),
  }),
  {
    maxLength: 5,
  },
);

/** Makes the same change to a value and to its model. */
function operate([value, node]: Container, which: number, action: string, nth: number): void {
  if (Array.isArray(value) && 'items' in node) {
    const at = which % Math.max(1, value.length);
    if (action === 'reverse') {
      value.reverse();
      node.items.reverse();
    } else if (action === 'add') {
      value.splice(at, 0, `new ${nth}`);
      node.items.splice(at, 0, `"new ${nth}"`);
    } else if (action === 'replace') {
      value.splice(at, 1, { id: nth + 700, name: 'new' });
      node.items.splice(at, 1, {
        members: [
          ['id', `${nth + 700}`],
          ['name', '"new"'],
        ],
      });
    } else if (value.length > 0) {
      value.splice(at, 1, ...(action === 'set' ? [nth + 70] : []));
      node.items.splice(at, 1, ...(action === 'set' ? [`${nth + 70}`] : []));
    }
  } else if ('members' in node) {
    const seen = node.members.filter(([name]) => !unknown.test(name));
    const member = seen[which % Math.max(1, seen.length)];
    if (action === 'add') {
      Reflect.set(value, `new ${nth}`, [nth]);
      node.members.push([`new ${nth}`, { items: [`${nth}`] }]);
    } else if (member?.[1] === '"new"') {
      // Keep this marker, or a new element could become equal to a stored one.
    } else if (member !== undefined && action === 'remove') {
      Reflect.deleteProperty(value, member[0]);
      node.members.splice(node.members.indexOf(member), 1);
    } else if (member !== undefined && action === 'set') {
      Object.defineProperty(value, member[0], {
        value: nth + 70,
        enumerable: true,
        configurable: true,
        writable: true,
      });
      member[1] = `${nth + 70}`;
    }
  }
}

/** Copies deeply with spread syntax, as code in an immutable style does. */
function spread(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(spread);
  if (typeof value !== 'object' || value === null) return value;
  const copy = { ...value };
  for (const [name, field] of Object.entries(copy)) {
    Object.defineProperty(copy, name, { value: spread(field), enumerable: true, configurable: true, writable: true });
  }
  return copy;
}

test('random edits either match the model or are rejected', (context) => {
  const rejected = { inPlace: 0, copied: 0 };
  const runs = 4_000;
  fc.assert(
    fc.property(
      model,
      operations,
      fc.constantFrom('', ' ', '\n  ', '\r\n\t'),
      fc.boolean(),
      (drawn, changes, space, isCopied) => {
        const expected = structuredClone(drawn);
        const text = `${space}${print(drawn, space)}${space}`;
        assert.equal(
          edit(text, (current) => current),
          text,
        );
        let written: string;
        try {
          written = edit(text, (current) => {
            for (const [nth, { action, where, which }] of changes.entries()) {
              const all = containers(current, expected);
              const chosen = all[where % Math.max(1, all.length)];
              if (chosen !== undefined) operate(chosen, which, action, nth);
            }
            return isCopied ? spread(current) : current;
          });
        } catch (error) {
          assert.equal((error as { code?: string }).code, 'INVALID_ARGUMENT', String(error));
          rejected[isCopied ? 'copied' : 'inPlace']++;
          return;
        }
        const inOneNotation = isCopied && hasNestedArrays(expected);
        assert.equal(minify(locateJson(written), inOneNotation), minify(locateJson(print(expected)), inOneNotation));
      },
    ),
    { numRuns: runs },
  );
  context.diagnostic(`rejected: ${JSON.stringify(rejected)} of ${runs}`);
  assert.equal(rejected.inPlace < runs / 50 && rejected.copied < runs / 10, true, JSON.stringify(rejected));
});
