type Parts = Record<string | number, unknown>;

const isParts = (value: unknown): value is Parts => typeof value === 'object' && value !== null;

/**
 * The new answer with those parts of the old one that did not change: what shows them need not be looked at again.
 * Every answer goes through this, with some ten thousand values when there are a thousand guests.
 */
export function kept(old: unknown, fresh: unknown): unknown {
  if (!isParts(old) || !isParts(fresh) || Array.isArray(old) !== Array.isArray(fresh)) {
    return fresh;
  }
  const keys = Object.keys(fresh);
  let same = keys.length === Object.keys(old).length;
  for (const key of keys) {
    const value = fresh[key];
    if (value !== old[key]) {
      const whole = isParts(value) ? (fresh[key] = kept(old[key], value)) : value;
      same &&= whole === old[key];
    }
  }
  return same ? old : fresh;
}
