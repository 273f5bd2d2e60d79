type Parts = Record<string | number, unknown>;

const isParts = (value: unknown): value is Parts => typeof value === 'object' && value !== null;

/**
 * Returns the new response, reusing the unchanged parts of the old one so that they are not
 * rendered again. Every response passes through here, with some ten thousand values for a thousand
 * guests.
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
