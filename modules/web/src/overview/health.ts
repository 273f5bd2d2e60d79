// Presents the server's health report: a one-sentence summary, and the findings.
import { capital, list, n, t } from '../ui/words';
import { sign, type Finding, type Check, type Report, type Status } from './report';
import type { Capacity, StatusRow } from './rows';

export * from './report';
export * from './rows';

/** Each is undefined while it loads, or if its request failed. */
export interface Known {
  report?: Report;
  status?: StatusRow[];
  capacity?: Capacity;
  /** How many guests run without HA. */
  unprotected?: number;
}

export interface Notice {
  status: Status;
  title: string;
  text: string;
  effects?: string[];
  /** Seconds since its check began, at the time of the report. */
  age?: number;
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

/** Only the server's status `ok` is presented as healthy. */
function headline({ report, capacity }: Known): string {
  if (!report) {
    return t('The cluster’s health is unknown.');
  }
  if (report.status === 'ok') {
    return capacity?.absorbs ? n(capacity.absorbs, 'Healthy; the cluster tolerates 1 node failure.', 'Healthy; the cluster tolerates {n} node failures.') : t('All health checks passed.');
  }
  const count = report.findings.length + report.hidden;
  return count ? n(count, '{severity}: {n}\u00a0issue needs attention.', '{severity}: {n}\u00a0issues need attention.', { severity: sign(report.status).word }) : t('Some health checks could not be completed.');
}

function membership(known: Known): string {
  if (!known.status) {
    return '';
  }
  const cluster = known.status.find(row => row.type === 'cluster');
  const nodes = nodesOf(known);
  const online = nodes.filter(node => node.online).length;
  if (!cluster) {
    return `${t('This is a standalone node.')} ${t('If it fails, its guests stay down until it returns. Join a cluster so that they can fail over.')}`;
  }
  if (!cluster.quorate) {
    return `${t('No quorum: nothing can be started or changed.')} ${n(nodes.length, 'Only {online} of {n} node is reachable from this node.', 'Only {online} of {n} nodes are reachable from this node.', { online })}`;
  }
  const tolerance = known.capacity && capital(`${known.capacity.text}.`);
  const alone = known.unprotected ? n(known.unprotected, '{n}\u00a0running guest is not managed by HA and would not fail over.', '{n}\u00a0running guests are not managed by HA and would not fail over.') : '';
  return [quorate(online, nodes.length), tolerance, alone].filter(Boolean).join(' ');
}

export const verdict = (known: Known): Verdict => ({ sentence: headline(known), detail: membership(known), online: nodesOf(known).map(node => node.online === 1) });

/** The page that deals with a finding, by the finding's ID. */
const PLACES: [id: RegExp, href: string][] = [
  [/^(ha|fence-devices|configuration\/ha)\//, '#/ha'],
  [/^failover\/capacity$/, '#/what-if'],
  [/^ceph\//, '#/ceph'],
  [/^configuration\/storage\.cfg$/, '#/storage'],
  [/^backups\/|^configuration\/jobs\.cfg$/, '#/backup'],
  [/^replication\/|^configuration\/replication\.cfg$/, '#/replication'],
  [/^configuration\/user\.cfg$/, '#/access'],
  [/^configuration\/datacenter\.cfg$/, '#/options'],
];

function placeOf({ id, check, vmid, storage, node }: Finding): string | undefined {
  if (vmid && check !== 'replication') {
    return `#/guest/${vmid}`;
  }
  if (storage) {
    return `#/storage/${storage}${node ? `?node=${node}` : ''}`;
  }
  return PLACES.find(([pattern]) => pattern.test(id))?.[1] ?? (node && `#/node/${node}`);
}

/** Checks that are incomplete for the same reason share a notice; without quorum, nearly all are. */
function incomplete(checks: Check[]): Notice[] {
  const unknown = checks.filter(check => check.status === 'unknown');
  return [...new Set(unknown.map(check => check.summary))].map(summary => {
    const same = unknown.filter(check => check.summary === summary);
    return {
      status: 'unknown',
      title: n(same.length, 'Incomplete check: {names}', 'Incomplete checks: {names}', { names: list(same.map(check => check.name)) }),
      text: capital(summary.replace(/^could not be checked: /, '')),
      age: Math.max(...same.map(check => check.age)),
    };
  });
}

/** The findings in the server's order, then what could not be checked. */
export function attention(known: Known): Notice[] {
  const { findings = [], checks = [] } = known.report ?? {};
  const found = findings.map(
    (finding): Notice => ({
      status: finding.status,
      // A title may begin with an identifier such as vm:100, which keeps its case.
      title: finding.title.replace(/^[a-z]+ /, capital),
      text: finding.remedy,
      effects: finding.effects,
      age: checks.find(check => check.name === finding.check)?.age,
      href: placeOf(finding),
      remedy: finding.id === 'quorum/margin' && nodesOf(known).length === 2 ? 'witness' : undefined,
    }),
  );
  return [...found, ...incomplete(checks)];
}
