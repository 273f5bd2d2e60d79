// The rows of the resource tree: guests by node, pool or tag.
import { tagsOf, type Guest, type NodeRow } from '../guests/guests';
import type { Place } from '../storage/storages';
import { grouped } from '../ui/grouped';
import { t } from '../ui/words';

export type View = 'node' | 'kind' | 'pool' | 'tag' | 'none';

/** `alone` has no guests below it; `running` is -1 where nothing runs. */
export type Row = { key: string; node: NodeRow; running: number; alone?: boolean } | { key: string; place: Place } | { key: string; group: string; running: number } | { key: string; guest: Guest };

const runs = (guests: Guest[]) => guests.filter(guest => guest.status === 'running').length;

/** Folders of nodes, machines, templates and storages. */
function kinds(nodes: NodeRow[], guests: Guest[], places: Place[], folded: ReadonlySet<string>): Row[] {
  const folder = (name: string, running: number, below: Row[]): Row[] => (below.length ? [{ key: `kind/${name}`, group: name, running }, ...(folded.has(`kind/${name}`) ? [] : below)] : []);
  const row = (guest: Guest) => ({ key: `kind/${guest.id}`, guest });
  const machines = guests.filter(guest => !guest.template);
  return [
    ...folder(t('Nodes'), -1, nodes.map(node => ({ key: node.id, node, running: runs(guests.filter(guest => guest.node === node.node)), alone: true }))),
    ...folder(t('Guests'), runs(machines), machines.map(row)),
    ...folder(t('Templates'), -1, guests.filter(guest => guest.template).map(row)),
    ...folder(t('Storage'), -1, places.map(place => ({ key: `storage/${place.name}`, place }))),
  ];
}

/** @param folded keys of rows whose guests are not shown */
export function rowsOf(view: View, nodes: NodeRow[], guests: Guest[], folded: ReadonlySet<string> = new Set(), places: Place[] = []): Row[] {
  if (view === 'kind') {
    return kinds(nodes, guests, places, folded);
  }
  const below = (group: string, own: Guest[]) => (folded.has(group) ? [] : own).map(guest => ({ key: `${group}/${guest.id}`, guest }));
  if (view === 'none') {
    return below('', guests);
  }
  if (view === 'node') {
    const found = grouped(guests, guest => guest.node);
    return nodes.flatMap((node): Row[] => {
      const own = found.get(node.node) ?? [];
      return [{ key: node.id, node, running: runs(own) }, ...below(node.id, own)];
    });
  }
  const rest = view === 'pool' ? t('no pool') : t('untagged');
  // A guest appears under each of its tags.
  const spots = guests.flatMap(guest => (view === 'pool' ? [guest.pool ?? ''] : tagsOf(guest).length ? tagsOf(guest) : ['']).map(place => ({ place, guest })));
  return [...grouped(spots, each => each.place)]
    .sort(([a], [b]) => Number(a === '') - Number(b === '') || a.localeCompare(b))
    .flatMap(([place, all]): Row[] => {
      const own = all.map(each => each.guest);
      return [{ key: `group/${place}`, group: place || rest, running: runs(own) }, ...below(`group/${place}`, own)];
    });
}

const VIEW = 'quorate-tree';
const ROOMY = 'quorate-roomy';
const FOLDED = 'quorate-folded';

export const keptFolded = () => new Set((localStorage.getItem(FOLDED) ?? '').split('\n').filter(Boolean));
export const keepFolded = (keys: ReadonlySet<string>) => localStorage.setItem(FOLDED, [...keys].join('\n'));

export const keptView = (): View => (['kind', 'pool', 'tag', 'none'] as const).find(view => view === localStorage.getItem(VIEW)) ?? 'node';
export const keepView = (view: View) => localStorage.setItem(VIEW, view);

export const isRoomy = () => localStorage.getItem(ROOMY) !== null;

/** The row density, which is remembered across visits. */
export function setRoomy(on: boolean) {
  if (on) {
    localStorage.setItem(ROOMY, '1');
  } else {
    localStorage.removeItem(ROOMY);
  }
  showDensity();
}

export const showDensity = () => document.documentElement.toggleAttribute('data-roomy', isRoomy());
