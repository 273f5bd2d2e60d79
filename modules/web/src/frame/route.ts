// The URL identifies the page, so that it can be bookmarked and shared.

export interface Route {
  page: string;
  id: string;
  tab: string;
  query: URLSearchParams;
}

/** "#/guest/100/hardware?find=a" */
export function parse(hash: string): Route {
  const [path, query = ''] = hash.replace(/^#\/?/, '').split('?');
  const [page, id = '', ...tab] = path.split('/');
  return { page, id: decoded(id), tab: decoded(tab.join('/')), query: new URLSearchParams(query) };
}

/** Without %20 and its like; a text that is not encoded stays as it is. */
export function decoded(text: string) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** The address of a page with those of the values that are not empty. */
export function address(page: string, query: Record<string, string> = {}): string {
  const filled = new URLSearchParams(Object.entries(query).filter(([, value]) => value));
  return `#/${page}${filled.size ? `?${filled}` : ''}`;
}
