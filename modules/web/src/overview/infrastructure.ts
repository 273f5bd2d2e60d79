// The status and problems of links, QDevice, clocks, certificates and storages.
import type { StorageRow } from '../guests/guests';
import { share } from '../storage/storages';
import { duration, moment, percent } from '../ui/units';
import { list, n, t } from '../ui/words';
import type { Notice } from './health';

/** A row of /cluster/quorate/links. */
export interface Link {
  link: number;
  node: string;
  address: string;
  connected: number;
  /** The round-trip time to the most distant node. */
  'latency-ms'?: number;
}

/** The other nodes' clock offsets, as one node measures them. */
export interface Clocks {
  others: { node: string; 'ahead-ms': number }[];
  findings: { node: string; level: string; text: string }[];
}

export interface Certificate {
  filename: string;
  /** In seconds since 1970. */
  notafter?: number;
}

/** Each is undefined while it loads, or if it is unknown. */
export interface Infrastructure {
  links?: Link[];
  /** As corosync-qdevice-tool names it. */
  witness?: Record<string, string>;
  clocks?: Clocks;
  /** By node. */
  certificates?: Map<string, Certificate[]>;
  storages?: StorageRow[];
  /** Seconds since 1970. */
  now: number;
}

export interface Fact {
  what: string;
  how: string;
  wrong?: boolean;
}

const DAY = 86400;

/** Certificates are renewed automatically well before this. */
const SOON = 14 * DAY;

/** A storage above this usage needs attention. */
const FULL = 0.9;

function links(all: Link[], notices: Notice[]): Fact {
  const numbers = [...new Set(all.map(row => row.link))];
  const cut = all.filter(row => !row.connected);
  for (const row of cut) {
    notices.push({ title: t('{node} cannot reach all nodes on link {link}', { node: row.node, link: row.link }), text: t('Its address on this link is {address}. Check the cable, the switch and the firewall.', { address: row.address }) });
  }
  const slowest = Math.max(...all.map(row => row['latency-ms'] ?? 0));
  const latency = slowest ? t(', latency {n}\u00a0ms', { n: slowest < 10 ? slowest.toFixed(1) : Math.round(slowest) }) : '';
  return { what: t('Links'), how: cut.length ? n(cut.length, '{n} is down', '{n} are down') : n(numbers.length, '{n} link, all nodes connected', '{n} links, all nodes connected') + latency, wrong: cut.length > 0 };
}

function witness(status: Record<string, string>, notices: Notice[]): Fact {
  const what = t('QDevice');
  if (status.Resting) {
    return { what, how: t('inactive, at {address}', { address: status.Resting }) };
  }
  const host = (status['QNetd host'] ?? '').replace(/:\d+$/, '');
  const connected = status.State === 'Connected';
  if (!connected) {
    notices.push({ title: t('The QDevice is not responding'), text: t('{host} is not providing a vote. Check "systemctl status corosync-qnetd" on that host.', { host }) });
  }
  return { what, how: connected ? t('{host}, connected', { host }) : t('{host}, not connected', { host }), wrong: !connected };
}

function clocks({ others, findings }: Clocks, notices: Notice[]): Fact {
  findings.forEach(({ node, text }) => notices.push({ title: t('The clock of {node} is out of sync', { node }), text }));
  const farthest = Math.max(0, ...others.map(other => Math.abs(other['ahead-ms'])));
  return { what: t('Clocks'), how: farthest < 1000 ? t('synchronized') : t('up to {n}\u00a0s apart', { n: Math.round(farthest / 1000) }), wrong: findings.length > 0 };
}

function certificates(all: Map<string, Certificate[]>, now: number, notices: Notice[]): Fact | undefined {
  const ends = [...all].flatMap(([node, own]) => own.flatMap(({ filename, notafter }) => (notafter ? [{ node, filename, notafter }] : []))).sort((a, b) => a.notafter - b.notafter);
  for (const { node, filename, notafter } of ends.filter(each => each.notafter - now < SOON)) {
    notices.push({ title: notafter < now ? t('A certificate of {node} has expired', { node }) : t('A certificate of {node} expires soon', { node }), text: t('{file} is valid until {time}. Run "pvecm updatecerts" on that node to renew it.', { file: filename, time: moment(notafter) }) });
  }
  return ends.length ? { what: t('Certificates'), how: t('valid for {time}', { time: duration(Math.max(0, ends[0].notafter - now)) }), wrong: ends[0].notafter - now < SOON } : undefined;
}

function storages(all: StorageRow[], notices: Notice[]): Fact | undefined {
  const silent = all.filter(storage => storage.status !== 'available');
  for (const name of new Set(silent.map(storage => storage.storage))) {
    notices.push({ title: t('Storage {name} is unreachable', { name }), text: t('Affected nodes: {nodes}.', { nodes: list(silent.filter(each => each.storage === name).map(each => each.node)) }), href: `#/storage/${name}` });
  }
  const fullest = all.filter(storage => storage.status === 'available').sort((a, b) => share(b) - share(a))[0];
  if (fullest && share(fullest) > FULL) {
    notices.push({ title: t('Storage {name} is nearly full', { name: fullest.storage }), text: t('Usage is {share} on {node}. A guest is paused if its disk runs out of space.', { share: percent(share(fullest)), node: fullest.node }), href: `#/storage/${fullest.storage}?node=${fullest.node}` });
  }
  return all.length ? { what: t('Storages'), how: silent.length ? n(new Set(silent.map(each => each.storage)).size, '{n} is unreachable', '{n} are unreachable') : t('all available; highest usage: {name}, {share}', { name: fullest.storage, share: percent(share(fullest)) }), wrong: silent.length > 0 || share(fullest) > FULL } : undefined;
}

export function inspect(known: Infrastructure): { facts: Fact[]; notices: Notice[] } {
  const notices: Notice[] = [];
  const facts = [
    known.links?.length ? links(known.links, notices) : undefined,
    known.witness && witness(known.witness, notices),
    known.clocks && known.clocks.others.length > 0 ? clocks(known.clocks, notices) : undefined,
    known.certificates && certificates(known.certificates, known.now, notices),
    known.storages && storages(known.storages, notices),
  ];
  return { facts: facts.filter(fact => fact !== undefined), notices };
}
