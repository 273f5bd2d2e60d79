// The health report, in the shape of HealthReport.data.
import type { Check, Finding, Report } from '../../src/overview/health';
import type { Cluster } from './cluster';

const finding = (id: string, status: Finding['status'], title: string, remedy: string, more: Partial<Finding> = {}): Finding => ({ id, check: id.split('/')[0], status, title, remedy, effects: [], ...more });

const PASSED = {
  quorum: 'quorate with 3 of 3 nodes; tolerates 1 node failure',
  nodes: '3 nodes online',
  links: '2 links connect all nodes',
  storages: 'all storages are available',
  watchdogs: 'every node can be fenced',
  ha: 'HA is armed and manages 8 guests',
  configuration: 'no line of the configuration is ignored',
};

export function report(findings: Finding[]): Report {
  const checks = Object.entries(PASSED).map(([name, summary]): Check => {
    const own = findings.filter(each => each.check === name);
    return { name, status: own[0]?.status ?? 'ok', summary: own.length ? `${own.length} problem${own.length > 1 ? 's' : ''}` : summary, age: 1 };
  });
  return { status: findings[0]?.status ?? 'ok', checks, findings, hidden: 0 };
}

export const health = ({ nodes, armedAgain }: Cluster) =>
  report([
    finding('ha/vm:107', 'critical', "vm:107 is in HA state 'error'", "Run 'ha-manager why vm:107' for the reason.", { vmid: '107' }),
    ...(nodes.length === 2 ? [finding('quorum/margin', 'warning', 'the cluster loses quorum if one more node fails', "Add a third vote: another node, or a QDevice with 'pvecm qdevice setup ADDRESS'.")] : []),
    ...(armedAgain ? [finding('ha/disarmed', 'warning', 'HA is disarmed: guests do not fail over', "Run 'ha-manager crm-command arm-ha'.")] : []),
    finding('storages/backup', 'warning', "storage 'backup' is unavailable on node1, node2 and node3", 'Check its server and the network.', { storage: 'backup' }),
    finding('configuration/ha/rules.cfg', 'warning', 'part of /etc/pve/ha/rules.cfg has no effect (line 12)', "Run 'pvesh get /cluster/quorate/notices' for the reasons, and correct the file."),
  ]);
