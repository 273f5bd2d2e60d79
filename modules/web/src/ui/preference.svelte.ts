// Choices that this browser remembers. Without storage they last as long as the page.

export function preference<T>(name: string, initial: T): { value: T } {
  const key = `quorate-${name}`;
  let value = $state.raw(stored(key, initial));
  return {
    get value() {
      return value;
    },
    set value(next) {
      value = next;
      try {
        localStorage.setItem(key, JSON.stringify(next));
      } catch {
        // Storage is disabled or full.
      }
    },
  };
}

function stored<T>(key: string, initial: T): T {
  try {
    const found = JSON.parse(localStorage.getItem(key) ?? 'null');
    return found !== null && typeof found === typeof initial ? found : initial;
  } catch {
    return initial;
  }
}
