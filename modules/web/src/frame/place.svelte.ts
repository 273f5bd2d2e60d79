import { address, parse } from './route';

let route = $state.raw(parse(location.hash));

addEventListener('hashchange', () => {
  route = parse(location.hash);
});

/** The current route. */
export const place = () => route;

/** Changes what a page shows; "Back" leads to the page before. */
export function refine(page: string, query: Record<string, string>) {
  history.replaceState(null, '', address(page, query));
  route = parse(location.hash);
}

/** Changes some of what the page is shown with, and keeps the rest. */
export function vary(changes: Record<string, string>) {
  const [page] = location.hash.replace(/^#\/?/, '').split('?');
  refine(page, { ...Object.fromEntries(route.query), ...changes });
}
