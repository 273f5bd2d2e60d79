// The cluster's health: a one-sentence summary, and the problems that need attention.
import { moment } from '../ui/units';
import { capital, list, n, t } from '../ui/words';

/** A row of /cluster/status. */
export interface StatusRow {
  type: 'cluster' | 'node';
  name: string;
  quorate?: number;
  online?: number;
  /** Whether it is the responding node. */
  local?: number;
  /** Only while the node's database is short of disk space. */
  'space-level'?: 'low' | 'reserve' | 'critical';
  'space-warning'?: string;
}

/** A row of /cluster/ha/status/current. */
export interface HaRow {
  type: string;
  node: string;
  status: string;
  id?: string;
  sid?: string;
  state?: string;
  quorate?: number;
  healthy?: number;
  warning?: string;
  'armed-state'?: string;
  /** Seconds since 1970; absent = until an operator ends it. */
  'armed-again'?: number;
}

export interface Capacity {
  /** The number of node failures that the cluster tolerates. */
  absorbs: number;
  kept?: number;
  text: string;
}

export interface ConfigNotice {
  file: string;
  line?: number;
  reason: string;
}

/** Each is undefined while it loads, or if the user may not see it. */
export interface Known {
  status?: StatusRow[];
  ha?: HaRow[];
  capacity?: Capacity;
  notices?: ConfigNotice[];
  /** Two nodes without a third vote, so neither may fail. */
  needsWitness?: boolean;
  /** Guest names by VMID. */
  names?: Map<string, string>;
  /** How many guests run without HA. */
  unprotected?: number;
}

export interface Notice {
  title: string;
  text: string;
  bad?: boolean;
  href?: string;
  /** The remedy that the console offers. */
  remedy?: 'witness';
}

export interface Verdict {
  sentence: string;
  detail: string;
  online: boolean[];
}

const nodesOf = (known: Known) => (known.status ?? []).filter(row => row.type === 'node');

const quorate = (online: number, all: number) => n(all, 'The cluster is quorate with {online} of {n} node.', 'The cluster is quorate with {online} of {n} nodes.', { online });

/** @param troubles how many things need attention */
export function verdict(known: Known, troubles = 0): Verdict {
  const cluster = known.status?.find(row => row.type === 'cluster');
  const nodes = nodesOf(known);
  const online = nodes.map(node => node.online === 1);
  const missing = nodes.filter(node => !node.online).map(node => node.name);
  const there = nodes.length - missing.length;
  if (!cluster) {
    return { online, sentence: t('This is a standalone node.'), detail: t('If it fails, its guests stay down until it returns. Join a cluster so that they can fail over.') };
  }
  if (!cluster.quorate) {
    const reached = n(nodes.length, 'Only {online} of {n} node is reachable from this node.', 'Only {online} of {n} nodes are reachable from this node.', { online: there });
    const bring = missing.length ? t('Bring {nodes} back online.', { nodes: list(missing) }) : t('Check the cluster links between the nodes.');
    return { online, sentence: t('No quorum: nothing can be started or changed.'), detail: `${reached} ${bring}` };
  }
  const bears = known.capacity && capital(`${known.capacity.text}.`);
  const alone = known.unprotected ? n(known.unprotected, '{n}\u00a0running guest is not managed by HA and would not fail over.', '{n}\u00a0running guests are not managed by HA and would not fail over.') : '';
  const detail = [quorate(there, nodes.length), bears, alone].filter(Boolean).join(' ');
  const spare = known.capacity?.absorbs;
  if (missing.length) {
    return { online, detail, sentence: [n(missing.length, '{nodes} is offline.', '{nodes} are offline.', { nodes: list(missing) }), further(spare)].filter(Boolean).join(' ') };
  }
  const attends = n(troubles, '{n}\u00a0issue needs attention', '{n}\u00a0issues need attention');
  if (spare === undefined) {
    return { online, detail, sentence: troubles ? `${attends}.` : t('The cluster is healthy.') };
  }
  if (spare === 0) {
    return { online, detail, sentence: troubles ? t('{attends}; the cluster cannot tolerate a node failure.', { attends }) : t('The cluster is running, but cannot tolerate a node failure.') };
  }
  const well = troubles ? attends : t('Healthy');
  return { online, detail, sentence: n(spare, '{well}; the cluster tolerates 1 node failure.', '{well}; the cluster tolerates {n} node failures.', { well }) };
}

function further(spare: number | undefined) {
  if (spare === undefined) {
    return '';
  }
  return spare === 0 ? t('The cluster cannot tolerate another node failure.') : n(spare, 'The cluster tolerates 1 more node failure.', 'The cluster tolerates {n} more node failures.');
}

/** "node2 lost (membership-lost 0.0 s; proven off by fence-agent)" */
const proof = (status: string) =>
  /; not proven off\)$/.test(status)
    ? t('The node is not fenced yet; its HA guests cannot fail over until it is.')
    : t('The node is {proof}, so its HA guests can fail over.', { proof: /; ([^;]*)\)$/.exec(status)?.[1] ?? t('fenced') });

/** Empty if it was unplanned. */
const armedAgain = (row: HaRow) => (row['armed-again'] ? t('Guests do not fail over. HA is armed again automatically: {time}.', { time: moment(row['armed-again']) }) : undefined);

function haNotice(row: HaRow, known: Known): Notice[] {
  const id = row.sid?.replace(/^\w+:/, '') ?? '';
  const guest = known.names?.has(id) ? `${known.names.get(id)} (${id})` : (row.sid ?? '');
  const text = capital(`${row.status}.`);
  const { node } = row;
  switch (row.type) {
    case 'fencing':
      return /disarm/.test(row['armed-state'] ?? '')
        ? [{ title: t('HA is disarmed'), text: armedAgain(row) ?? t('Guests do not fail over until HA is armed again.'), href: '#/ha' }]
        : [];
    case 'service':
      return row.state === 'error' || row.state === 'fence' || row.state === 'recovery'
        ? [{ title: t('HA cannot currently run {guest}', { guest }), text: t('Its HA state is {state}. See the guest’s page for the reason and the next action.', { state: row.state }), bad: row.state === 'error', href: `#/guest/${id}` }]
        : [];
    case 'down':
      // The rows of the service and of the ledger already report a failed node.
      return row.state === 'recovery' || row.state === 'unknown' ? [] : [{ title: t('HA cannot currently run {guest}', { guest }), text: `${row.status}.`, bad: row.state !== 'starting', href: `#/guest/${id}` }];
    case 'fence-device':
      return [
        {
          title: row.state === 'verified' ? t('A fence device of {node} failed its check', { node }) : t('A fence device of {node} is not trusted', { node }),
          text: capital(`${row.warning ?? row.status}.`),
          bad: row.state === 'lying' || row.state === 'ineffective',
          href: '#/ha',
        },
      ];
    case 'probe':
      return row.healthy === 0 ? [{ title: t('{guest} is failing its health probe', { guest }), text, href: `#/guest/${id}` }] : [];
    case 'ledger':
      return [{ title: t('{node} has failed', { node }), text: `${proof(row.status)} ${t('Bring it back online, or remove it permanently with "pvecm delnode {node}".', { node })}`, href: `#/incident/${node}` }];
    case 'lrm':
    case 'master':
      return /dead\?|time drift/.test(row.status)
        ? [{ title: row.type === 'lrm' ? t('The HA daemon on {node} is not responding', { node }) : t('The HA master is not responding'), text: `${text} ${t('Check "systemctl status quorate-ha" on that node, and check that the clocks are synchronized.')}` }]
        : [];
    default:
      return [];
  }
}

/** The page that edits a file's settings. */
const PLACES: [file: RegExp, href: string][] = [
  [/^ha\//, '#/ha'],
  [/^storage\.cfg$/, '#/storage'],
  [/^jobs\.cfg$/, '#/backup'],
  [/^replication\.cfg$/, '#/replication'],
  [/^user\.cfg$/, '#/access'],
  [/^datacenter\.cfg$/, '#/options'],
];

const placeOf = (file: string) => PLACES.find(([pattern]) => pattern.test(file))?.[1];

/** The worst first. */
export function attention(known: Known): Notice[] {
  const found: Notice[] = [];
  const lost = new Set((known.ha ?? []).filter(row => row.type === 'ledger').map(row => row.node));
  const silent = new Set(nodesOf(known).filter(node => !node.online).map(node => node.name));
  for (const node of silent) {
    if (!lost.has(node)) {
      found.push({ title: t('{node} is offline', { node }), text: t('Power it on, or check its cluster links with "pvecm status" on that node.') });
    }
  }
  for (const { name: node, 'space-level': level, 'space-warning': warning } of nodesOf(known)) {
    if (warning) {
      found.push({ title: t('{node} is running out of disk space', { node }), text: capital(warning), bad: level !== 'low' });
    }
  }
  for (const row of known.ha ?? []) {
    if (row.type !== 'lrm' || !silent.has(row.node)) {
      found.push(...haNotice(row, known));
    }
  }
  if (known.needsWitness) {
    found.push({ title: t('Two-node cluster without a third vote'), text: t('If one node fails, the other loses quorum and cannot start guests. Add a QDevice on a small third host to prevent this.'), remedy: 'witness' });
  }
  if (known.capacity?.kept === 0) {
    found.push({ title: t('HA is at risk'), text: capital(`${known.capacity.text}.`), href: '#/what-if' });
  }
  for (const { file, line, reason } of known.notices ?? []) {
    found.push({ title: t('Part of {file} is ignored', { file }), text: line ? t('Line {line}: {reason}', { line, reason }) : reason, href: placeOf(file) });
  }
  return found.sort((a, b) => Number(b.bad ?? false) - Number(a.bad ?? false));
}
