/** A replacer for `JSON.stringify`. flagd specifies versions such as `v1.2`, but its parser only knows `1.2.0`. */
export function spellOutVersions(name: string, value: unknown): unknown {
  if (name !== 'sem_ver' || !Array.isArray(value)) return value;
  return value.map((operand: unknown) => {
    if (typeof operand !== 'string' && typeof operand !== 'number') return operand;
    const version = String(operand).replace(/^v/i, '');
    return version.replace(/^\d+$/, '$&.0').replace(/^\d+\.\d+$/, '$&.0');
  });
}
