// The conditions that the dashboard can show in words and edit in a form.

export interface Condition {
  readonly attribute: string;
  /** One of `operators`. */
  readonly operator: string;
  /** The value as the user types it. */
  readonly text: string;
}

interface Template {
  readonly takes: 'value' | 'list' | 'text' | 'number' | 'version';
  /** Returns compact JSON. Both arguments are JSON too. */
  readonly write: (attribute: string, value: string) => string;
}

const templates: Readonly<Record<string, Template>> = {
  is: { takes: 'value', write: (a, v) => `{"==":[${a},${v}]}` },
  'is not': { takes: 'value', write: (a, v) => `{"!=":[${a},${v}]}` },
  'is one of': { takes: 'list', write: (a, v) => `{"in":[${a},${v}]}` },
  'is none of': { takes: 'list', write: (a, v) => `{"!":[{"in":[${a},${v}]}]}` },
  contains: { takes: 'text', write: (a, v) => `{"in":[${v},${a}]}` },
  'starts with': { takes: 'text', write: (a, v) => `{"starts_with":[${a},${v}]}` },
  'ends with': { takes: 'text', write: (a, v) => `{"ends_with":[${a},${v}]}` },
  'is at least': { takes: 'number', write: (a, v) => `{">=":[${a},${v}]}` },
  'is less than': { takes: 'number', write: (a, v) => `{"<":[${a},${v}]}` },
  'is at least version': { takes: 'version', write: (a, v) => `{"sem_ver":[${a},">=",${v}]}` },
  'is below version': { takes: 'version', write: (a, v) => `{"sem_ver":[${a},"<",${v}]}` },
};

export const operators: readonly string[] = Object.keys(templates);

/** The `pattern` and `placeholder` of the input for an operator's value. */
export function inputFor(operator: string): { readonly pattern: string; readonly placeholder: string } {
  const { takes } = templates[operator] as Template;
  if (takes === 'number') return { pattern: String.raw` *-?\d+(\.\d+)? *`, placeholder: '18' };
  if (takes === 'version') return { pattern: String.raw` *v?\d\S* *`, placeholder: '2.1.0' };
  return { pattern: String.raw`[\s,]*[^\s,].*`, placeholder: takes === 'list' ? 'one, another' : 'value' };
}

export function writeCondition({ attribute, operator, text }: Condition): string {
  const { takes, write } = templates[operator] as Template;
  const [name, trimmed] = [attribute.trim(), text.trim()];
  const parse = (item: string): unknown => parseValue(name, item.trim());
  let value: unknown = trimmed;
  if (takes === 'value') value = parse(trimmed);
  if (takes === 'list') value = (trimmed.match(/"(?:[^"\\]|\\.)*"|[^,\s][^,]*/g) ?? []).map(parse);
  if (takes === 'number') value = Number(trimmed);
  return write(JSON.stringify({ var: name }), JSON.stringify(value));
}

/** Returns `null` unless `writeCondition` would give exactly this compact JSON back, so the form can lose nothing. */
export function readCondition(json: string): Condition | null {
  const [variable, attribute] = /\{"var":"([^"\\]+)"\}/.exec(json) ?? [];
  if (variable === undefined || attribute === undefined) return null;
  for (const [operator, { takes, write }] of Object.entries(templates)) {
    const [before = '', after = ''] = write(variable, '\0').split('\0');
    if (!json.startsWith(before) || !json.endsWith(after)) continue;
    const value = parseOr(json.slice(before.length, -after.length), null);
    const items = [value].flat().map((item) => formatValue(attribute, item));
    const isVerbatim = typeof value === 'string' && takes !== 'value';
    const condition = { attribute, operator, text: isVerbatim ? value : items.join(', ') };
    const isAccepted = new RegExp(`^${inputFor(operator).pattern}$`).test(condition.text);
    if (isAccepted && writeCondition(condition) === json) return condition;
  }
  return null;
}

/**
 * Reads what a user typed for an attribute. JSON such as `42`, `true` or `"42"` has its type, and the rest is text.
 * That includes digits that a number would not keep, and any `targetingKey`, which OpenFeature defines as a string.
 */
export function parseValue(attribute: string, text: string): unknown {
  const value = parseOr(text, text);
  if (typeof value === 'string') return value;
  return attribute === 'targetingKey' || (typeof value === 'number' && String(value) !== text) ? text : value;
}

function formatValue(attribute: string, value: unknown): string {
  const isPlain = typeof value === 'string' && /^(?! )[^,"\p{C}]+(?<! )$/u.test(value);
  return isPlain && parseValue(attribute, value) === value ? value : JSON.stringify(value);
}

function parseOr(json: string, otherwise: unknown): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return otherwise;
  }
}
