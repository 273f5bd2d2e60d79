/** Groups the values by `key`, keeping their order. */
export function grouped<T>(values: T[], key: (value: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const value of values) {
    const own = groups.get(key(value));
    if (own) {
      own.push(value);
    } else {
      groups.set(key(value), [value]);
    }
  }
  return groups;
}
