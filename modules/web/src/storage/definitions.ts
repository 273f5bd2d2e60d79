// A storage's definition in storage.cfg, and what the nodes report about it.
import type { StorageConfigRow } from '../api/answers';
import { flag, isOn, type Values } from '../api/edit';
import { nodesIn, type NodeRow, type Resource, type Sign, type StorageRow } from '../guests/guests';
import { withFindings, type Finding } from '../overview/report';
import { say } from '../ui/messages';
import { t } from '../ui/words';
import type { Kind } from './kinds';
import { placesIn, type Place } from './storages';

/** A row of /storage. */
export type Definition = StorageConfigRow;

export const wordsOf = (list?: Definition[string]) =>
  String(list ?? '')
    .split(/[,; ]+/)
    .filter(Boolean);

export const contentOf = (definition: Definition) => wordsOf(definition.content).filter(content => content !== 'none');

/** Where the data is. */
export function location({ server, export: exported, share, portal, target, vgname, thinpool, pool, path }: Definition): string {
  if (server) {
    return exported ? `${server}:${exported}` : `//${server}/${share ?? ''}`;
  }
  return [portal, target, vgname, thinpool, pool, path].filter(Boolean).join('/');
}

/** The texts of a form's fields for the options of a type. */
export function optionsOf(kind: Kind, definition?: Definition): Values {
  const values = Object.fromEntries(
    kind.properties.map(({ key, type, on }) => [
      key,
      type === 'flag' ? flag(isOn(definition?.[key], on)) : String(definition?.[key] ?? ''),
    ]),
  );
  if (values.is_mountpoint && !values.is_mountpoint.startsWith('/')) {
    values.is_mountpoint = isOn(values.is_mountpoint) ? values.path : '';
  }
  return values;
}

export interface NodeState extends Sign {
  node: string;
  active: boolean;
  /** Why it is not active. */
  reason: string;
  row?: StorageRow;
}

function stateOn(definition: Definition, { node, status }: NodeRow, row?: StorageRow): NodeState {
  if (isOn(definition.disable)) {
    return { node, active: false, shape: 'stop', tone: 'off', word: t('disabled'), reason: '' };
  }
  if (status !== 'online' || !row) {
    const online = status === 'online';
    const reason = online ? t('{node} has not reported it yet', { node }) : t('{node} is offline', { node });
    return { node, active: false, shape: 'unknown', tone: online ? 'off' : 'warn', word: t('status unknown'), reason };
  }
  return row.status === 'available'
    ? { node, row, active: true, shape: 'ok', tone: 'ok', word: t('active'), reason: '' }
    : { node, row, active: false, shape: 'warn', tone: 'bad', word: t('inactive'), reason: say(row, 'reason') };
}

export interface Entry {
  name: string;
  definition: Definition;
  place?: Place;
  /** On each node that it is defined for. */
  states: NodeState[];
}

/** By name. A storage whose nodes are all offline has a definition, but no row among the resources. */
export function entriesOf(definitions: Definition[], resources: Resource[]): Entry[] {
  const places = placesIn(resources);
  return definitions
    .map(definition => {
      const place = places.find(each => each.name === definition.storage);
      const only = wordsOf(definition.nodes);
      const nodes = nodesIn(resources).filter(({ node }) => only.length === 0 || only.includes(node));
      return {
        name: definition.storage,
        definition,
        place,
        states: nodes.map(node =>
          stateOn(
            definition,
            node,
            place?.rows.find(row => row.node === node.node),
          ),
        ),
      };
    })
    .sort((a, b) => a.name.localeCompare(b.name));
}

/** With the findings about this storage. One that names no single node applies to all, unless they report where it is inactive. */
export function judged(entry: Entry, findings: Finding[]): Entry {
  const located = entry.states.some(state => state.row && !state.active);
  const on = (node: string) => findings.filter(each => (each.node ? each.node === node : !(located && each.check === 'storages')));
  return { ...entry, states: entry.states.map(state => withFindings(state, on(state.node))) };
}

/** The state on the nodes where it is worst. */
export function worstOf({ states }: Entry): Sign & { text: string } {
  const inactiveFirst = states.toSorted((a, b) => Number(a.active) - Number(b.active));
  const worst = ['bad', 'warn', 'off', 'ok'].flatMap(tone => inactiveFirst.filter(state => state.tone === tone)).at(0);
  if (!worst) {
    return { shape: 'unknown', tone: 'warn', word: t('status unknown'), text: t('none of its nodes exists') };
  }
  const nodes = states
    .filter(state => state.tone === worst.tone && state.word === worst.word)
    .map(state => state.node)
    .join(', ');
  const where = worst.shape === 'warn' || worst.shape === 'unknown' ? t('{state} on {nodes}', { state: worst.word, nodes }) : worst.word;
  return { ...worst, text: worst.reason ? t('{what}: {why}', { what: where, why: worst.reason }) : where };
}
