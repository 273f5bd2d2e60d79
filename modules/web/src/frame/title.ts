// The browser's title names what the page shows.
import { guestsIn, label, type Resource } from '../guests/guests';
import { nameOf, parse, title } from '../tasks/tasks';
import { t } from '../ui/words';
import type { Route } from './route';

/** @param tab the name of the cluster's tab that the page belongs to */
export function subjectOf({ page, id }: Route, resources: Resource[] | undefined, tab = ''): string {
  const guest = () => label(guestsIn(resources).find(each => String(each.vmid) === id) ?? { name: '', vmid: Number(id) });
  switch (page) {
    case 'guest':
      return guest();
    case 'console':
      return t('Console of {whom}', { whom: guest() });
    case 'shell':
      return t('Shell of {node}', { node: id });
    case 'task':
      return title(parse(id), nameOf(guestsIn(resources), parse(id).id));
    case 'storage':
    case 'incident':
      return [id, tab].filter(Boolean).join(' - ');
    default:
      return tab || id;
  }
}
