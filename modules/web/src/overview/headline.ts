// The report in one sentence. Only the server's status `ok` is presented as healthy.
import type { NodeRow } from '../guests/guests';
import { CRITICAL_SHARE } from '../ui/levels';
import { list, n, t } from '../ui/words';
import { sign, type Report } from './report';
import type { CapacityReport, ClusterStatusRow } from '../api/answers';

/** The node failures that are known to be tolerated; the server's estimate for a large cluster is no promise. */
export const certainFailures = (capacity?: CapacityReport) => (capacity && capacity.exact !== 0 ? capacity.absorbs : 0);

/** The ID of the first finding, if the headline says the same. */
export function statedFinding(report?: Report): string | undefined {
  const stated = report?.findings.filter(({ id, status }) => status === 'critical' && /^(quorum\/lost|nodes\/offline:)/.test(id));
  return stated?.length === 1 && stated[0] === report?.findings[0] ? stated[0].id : undefined;
}

/** A sentence for each resource that is nearly used up on some of the nodes. */
export function shortages(nodes: Pick<NodeRow, 'node' | 'cpu' | 'mem' | 'maxmem'>[]): string[] {
  const memory = nodes.filter(({ mem = NaN, maxmem = NaN }) => mem / maxmem >= CRITICAL_SHARE).map(row => row.node);
  const busy = nodes.filter(({ cpu = NaN }) => cpu >= CRITICAL_SHARE).map(row => row.node);
  return [
    ...(memory.length ? [t('Memory is low on {nodes}.', { nodes: list(memory) })] : []),
    ...(busy.length ? [t('CPU usage is high on {nodes}.', { nodes: list(busy) })] : []),
  ];
}

/**
 * @param tolerated node failures, by the server's failover capacity
 * @param full the storages that are almost full by the latest figures, which may be newer than the report
 * @param shortage the first of the {@link shortages}
 */
export function headline(report: Report | undefined, tolerated = 0, full: string[] = [], shortage = ''): string {
  if (!report) {
    return t('The cluster’s health is unknown.');
  }
  if (report.status === 'ok' && full.length) {
    return t('Storage space is low: {names}.', { names: list(full) });
  }
  if (report.status === 'ok' && shortage) {
    return shortage;
  }
  if (report.status === 'ok') {
    const untested = report.checks.some(check => check.status === 'untested');
    return tolerated
      ? n(tolerated, 'Healthy; the cluster tolerates 1 node failure.', 'Healthy; the cluster tolerates {n} node failures.')
      : untested
        ? t('No problem was found, but not everything has been tested.')
        : t('All health checks passed.');
  }
  const { findings } = report;
  if (findings.some(finding => finding.id === 'quorum/lost')) {
    return t('No quorum: nothing can be started or changed.');
  }
  const offline = findings
    .filter(finding => finding.id.startsWith('nodes/offline:') && finding.status === 'critical')
    .map(finding => finding.node ?? '');
  if (offline.length) {
    return n(offline.length, '{nodes} is offline.', '{nodes} are offline.', { nodes: list(offline) });
  }
  const count = findings.length + report.hidden;
  const atRisk = report.status === 'warning' && report.checks.some(check => check.name === 'failover' && check.status === 'warning');
  const severity = atRisk ? t('HA at risk') : sign(report.status).word;
  return count
    ? n(count, '{severity}: {n}\u00a0issue needs attention.', '{severity}: {n}\u00a0issues need attention.', { severity })
    : t('Some health checks could not be completed.');
}

/** What /cluster/status says. */
export function membership(status: ClusterStatusRow[]): string {
  const cluster = status.find(row => row.type === 'cluster');
  const nodes = status.filter(row => row.type === 'node');
  const online = nodes.filter(node => node.online).length;
  if (!cluster) {
    return `${t('This is a standalone node.')} ${t('If it fails, its guests stay down until it returns. Join a cluster so that they can fail over.')}`;
  }
  return cluster.quorate
    ? n(nodes.length, 'The cluster is quorate with {online} of {n} node.', 'The cluster is quorate with {online} of {n} nodes.', { online })
    : n(online, 'Only {n} of {all} nodes is reachable from this node.', 'Only {n} of {all} nodes are reachable from this node.', {
        all: nodes.length,
      });
}
