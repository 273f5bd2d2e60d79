// The health report in the shape of HealthAnswer, and the bad days in the words of the checks.
import type { Guest } from '../../src/guests/guests';
import type { Check, Finding, Report } from '../../src/overview/report';
import { coded, type Coded } from '../../src/ui/messages';
import { stateOf, type Answers } from './api';
import { codedField } from './codedFields';
import { GIB, type Cluster } from './cluster';

const message = (code: string, text: string, args: Coded['args'] = {}): Coded => ({ code, args, text });
const verbatim = (text: string) => message('verbatim', text);
const joined = (separator: string, ...parts: Coded[]) => message('joined', parts.map(part => part.text).join(separator), { separator, parts });
const field = <K extends string>(key: K, value: Coded | string) =>
  (typeof value === 'string' ? { [key]: value } : { [key]: value.text, [`${key}-coded`]: value }) as Record<K, string>;
const titleOf = (one: Finding) => coded(one, 'title') ?? verbatim(one.title);

export const finding = (id: string, status: Finding['status'], title: Coded | string, remedy: Coded | string, more: Partial<Finding> = {}): Finding => ({
  id,
  check: id.split('/')[0],
  status,
  ...field('title', title),
  ...field('remedy', remedy),
  effects: (more.explains ?? []).map(effect => effect.title),
  ...(more.explains && { 'effects-coded': more.explains.map(titleOf) }),
  explains: [],
  ...more,
});

type Result = Partial<Omit<Check, 'summary'>> & { summary?: Coded | string };

const causeOf = ([first, ...others]: Finding[]) =>
  others.length ? message('health.check.several', `${first.title} (and ${others.length} more)`, { title: titleOf(first), more: others.length }) : titleOf(first);

const JOBS = message('health.replication.jobs', '2 replication jobs', { count: 2 });
const OLDEST = message('health.replication.oldest', 'the oldest replica is 12 min old', { age: message('health.duration.minutes', '12 min', { count: 12 }) });

const PASSED: Record<string, Result> = {
  'quorum': { summary: message('health.quorum.ok', 'quorate with 3 of 3 nodes; tolerates 1 node failure', { nodes: 3, margin: 1, members: 3 }) },
  'nodes': { summary: message('health.nodes.ok', '3 nodes online', { count: 3 }) },
  'qdevice': { summary: message('health.qdevice.unused', 'no QDevice is configured'), unused: 1 },
  'links': { summary: message('health.links.ok', '2 links connect all nodes', { count: 2 }) },
  'clocks': { summary: message('health.clocks.ok', 'within 2 ms of this node', { offset: 2 }) },
  'names': { summary: message('health.names.ok', 'each node resolves its own name') },
  'versions': { summary: message('health.versions.ok', 'all nodes run 1.0; no reboot is pending', { version: '1.0' }) },
  'certificates': { summary: message('health.certificates.ok', 'the first certificate expires in 212 days', { time: message('health.duration.days', '212 days', { count: 212 }) }) },
  'space': { summary: message('health.space.ok', 'the fullest root disk or available storage is 61 % full', { percent: 61 }) },
  'storages': { summary: message('health.storages.ok', '3 storages available', { count: 3 }) },
  'ceph': { summary: message('health.ceph.unused', 'the nodes run no Ceph'), unused: 1 },
  'watchdogs': { summary: message('health.watchdogs.ok', 'every node can be fenced') },
  'fence-devices': { summary: message('health.fence-devices.ok', '2 connections passed the last check', { count: 2 }) },
  'ha': { summary: message('health.ha.ok', 'HA is armed and manages 8 guests', { count: 8 }) },
  'failover': {
    summary: joined(
      '; ',
      message('capacity.all-recovered', 'the cluster tolerates 1 node failure with all HA guests recovered', {
        tolerance: message('capacity.exact', 'the cluster tolerates 1 node failure', { failures: message('capacity.failures', '1 node failure', { count: 1 }) }),
      }),
      message('capacity.no-quorum', 'without node1 and node2 there is no quorum', { nodes: ['node1', 'node2'] }),
    ),
  },
  'guests': { summary: message('health.guests.ok', '11 running guests, none paused by an error', { count: 11 }) },
  'backups': { summary: joined('; ', message('health.backups.current', '3 of 13 guests with a current backup', { all: 13, current: 3 }), message('health.backups.uncovered', '10 in no backup job', { count: 10 })), partial: 1 },
  'replication': { summary: joined('; ', JOBS, OLDEST) },
  'firewall': { summary: message('health.firewall.enforced', 'the rules of 3 hosts and 1 guest are loaded', { hosts: 3, guests: 1 }) },
  'configuration': { summary: message('health.configuration.ok', 'no line of the configuration is ignored') },
  'references': { summary: message('health.references.ok', 'all objects that the configuration refers to exist') },
  'notifications': { summary: message('health.notifications.no-target', 'no target is set up, so events reach only the cluster log') },
};

const WORST_FIRST = ['critical', 'warning', 'unknown', 'ok'] as const;

/** @param results the checks that say something else than their first finding */
export function report(findings: Finding[], results: Record<string, Result> = {}): Report {
  const all = findings.flatMap(cause => [cause, ...(cause.explains ?? [])]);
  const checks = Object.entries(PASSED).map(([name, passed]): Check => {
    const own = all.filter(each => each.check === name);
    const found = own.length ? { summary: causeOf(own) } : passed;
    const { summary = '', ...rest }: Result = { ...(results[name]?.status === 'unknown' ? {} : found), ...results[name] };
    return { name, status: own[0]?.status ?? 'ok', age: 1, ...rest, ...field('summary', summary) };
  });
  return { status: WORST_FIRST.find(status => checks.some(check => check.status === status)) ?? 'ok', checks, findings, hidden: 0 };
}

const usual = ({ nodes, armedAgain }: Cluster) =>
  report([
    finding('ha/vm:107', 'critical', message('finding.ha.guest.error', "vm:107 is in HA state 'error'", { sid: 'vm:107' }), message('remedy.ha.guest', "Run 'ha-manager why vm:107' for the reason.", { sid: 'vm:107' }), { vmid: '107' }),
    finding(
      'storages/backup',
      'critical',
      message('finding.storages.unavailable', "storage 'backup' is unavailable on node1, node2, node3: it is not responding", { storage: 'backup', nodes: 'node1, node2, node3', reason: message('storage.silent', 'it is not responding') }),
      message('remedy.storages.unavailable', "Run 'pvesm status' there, and check the storage's directory, or its server and network. If a node should not use it, set 'nodes' in its definition."),
      { storage: 'backup' },
    ),
    ...(nodes.length === 2 ? [margin()] : []),
    ...(armedAgain ? [finding('ha/disarmed', 'warning', message('finding.ha.disarmed', 'HA is disarmed: guests do not fail over'), message('remedy.ha.disarmed', "Run 'ha-manager crm-command arm-ha'."))] : []),
    finding('configuration/ha/rules.cfg', 'warning', message('finding.configuration.lines', 'part of /etc/pve/ha/rules.cfg has no effect (line 12)', { count: 1, file: '/etc/pve/ha/rules.cfg', lines: 12 }), message('remedy.configuration', "Run 'pvesh get /cluster/quorate/notices' for the reasons, and correct the file.")),
  ]);

const margin = () => finding('quorum/margin', 'warning', message('finding.quorum.margin', 'the cluster loses quorum if one more node fails'), message('remedy.quorum.two-node', "Add a third vote: another node, or a QDevice with 'pvecm qdevice setup ADDRESS'."));
const affected = (title: Coded, guests: Guest[]) => ({ ...field('guests-title', title), 'guests': guests.map(({ vmid, name, type }) => ({ vmid, name, type })) });
const unknown = (names: string[], summary: Coded) => Object.fromEntries(names.map(name => [name, { status: 'unknown' as const, summary }]));

/** @returns the guests that ran there */
function powerOff(cluster: Cluster, name: string): Guest[] {
  Object.assign(cluster.nodes.find(node => node.node === name) ?? {}, { status: 'offline' });
  const ran = cluster.guests.filter(guest => guest.node === name && guest.status === 'running');
  cluster.guests.filter(guest => guest.node === name).forEach(guest => (guest.status = 'unknown'));
  return ran;
}

/** Each changes the cluster, and returns the report of node1. */
const DAYS = {
  'all well': (cluster: Cluster) => {
    cluster.storages[1].used = 44 * GIB;
    return report([]);
  },
  'node lost': (cluster: Cluster) => {
    const ran = powerOff(cluster, 'node3');
    ran.filter(guest => guest.hastate).forEach(guest => Object.assign(guest, { node: 'node1', status: 'running' }));
    const explains = [
      margin(),
      finding('failover/capacity', 'warning', 'the cluster cannot tolerate a node failure; without node1 there is no quorum', message('remedy.failover.capacity', "Run 'ha-manager forecast' to see which guests would not fail over, and why.")),
      finding('replication/103-0', 'warning', message('finding.replication.target-offline', 'replication job 103-0 to node node3 cannot run: its target is offline', { job: '103-0', node: 'node3' }), message('health.replication.loss', "A failover would lose the writes of the last 12 min. See 'pvesr status' on the guest's node.", { time: verbatim("12 min. See 'pvesr status' on the guest's node") }), { 'vmid': '103', 'job-id': '103-0', 'node': 'node1' }),
    ];
    const down = affected(message('health.nodes.guests', 'Guests that ran there and have not failed over'), ran.filter(guest => !guest.hastate));
    return report([finding('nodes/offline:node3', 'critical', message('finding.nodes.offline', 'node node3 is offline', { node: 'node3' }), message('remedy.nodes.offline', 'Check its power and its cluster links.'), { node: 'node3', explains, ...down })], {
      ...unknown(['links', 'clocks', 'names', 'versions', 'space', 'storages', 'watchdogs', 'guests'], joined('; ', message('health.check.incomplete', 'not checked on node3', { nodes: 'node3' }), message('health.check.others-passed', 'no problem on the other nodes'))),
      replication: { summary: joined('; ', message('health.check.incomplete', 'not checked on node3', { nodes: 'node3' }), JOBS, message('health.replication.problems', '1 with a problem', { count: 1 }), OLDEST) },
    });
  },
  'quorum lost': (cluster: Cluster) => {
    ['node2', 'node3'].forEach(node => powerOff(cluster, node));
    const stopped = cluster.guests.filter(guest => guest.node === 'node1' && guest.hastate);
    stopped.forEach(guest => Object.assign(guest, { status: 'stopped', hastate: 'waiting' }));
    const remedy =
      joined(' ', message('health.quorum.stops', 'A node without quorum stops its HA guests, because other nodes may take them over.'), message('remedy.quorum.lost', "No guest can be started and no setting changed here. Bring the other nodes online, or repair the cluster links; see 'pvecm status'."));
    return report(
      [finding('quorum/lost', 'critical', message('finding.quorum.lost.unreachable', 'node node1 has no quorum: it cannot reach node2, node3', { node: 'node1', nodes: 'node2, node3' }), remedy, { node: 'node1', ...affected(message('health.quorum.stopped-guests', 'HA guests that are stopped on this node'), stopped) })],
      unknown(Object.keys(PASSED).slice(1), message('health.check.unknown', 'could not be checked: this node has no quorum', { reason: message('health.check.no-quorum', 'this node has no quorum') })),
    );
  },
  'storage full': (cluster: Cluster) => {
    Object.assign(cluster.storages[0], { used: 6300 * GIB, avail: 100 * GIB });
    const remedy = message('remedy.space.storage', 'Delete unused disks or backups, or enlarge the storage. A guest is paused when its disk runs out of space.');
    return report([finding('space/storage:vmstore', 'critical', message('finding.space.storage.shared', "storage 'vmstore' is 98 % full", { storage: 'vmstore', percent: 98 }), remedy, { storage: 'vmstore' })]);
  },
  'backup failed': () =>
    report([finding('backups/101', 'warning', message('finding.backups.failed', 'the last backup of VM 101 failed: No space left on device', { guest: 'VM 101', reason: verbatim('No space left on device') }), message('remedy.backups.failed', 'Read the log of its vzdump task, correct the cause, and run the backup again.'), { vmid: '101' })], {
      backups: { summary: joined('; ', message('health.backups.current', '2 of 13 guests with a current backup', { all: 13, current: 2 }), message('health.backups.failed', '1 failed', { count: 1 }), message('health.backups.uncovered', '10 in no backup job', { count: 10 })), partial: 1 },
    }),
  'maintenance stuck': (cluster: Cluster) => {
    cluster.resting = 'node2';
    const title = message('finding.ha.maintenance-stuck', "vm:101 blocks the maintenance of node node2: ide2: 'local:iso/virtio-win.iso' is on local storage: eject it first", { sid: 'vm:101', node: 'node2', reason: { code: 'migration.drive-obstacle', text: "ide2: 'local:iso/virtio-win.iso' is on local storage: eject it first", args: { key: 'ide2', reason: { code: 'migration.local-image', text: '', args: { volume: 'local:iso/virtio-win.iso' } } } } });
    const staying = affected(message('health.ha.remaining-guests', 'Guests without HA that still run there'), cluster.guests.filter(guest => guest.node === 'node2' && guest.status === 'running' && !guest.hastate));
    return report([
      finding('ha/maintenance-stuck:vm:101', 'warning', title, message('remedy.ha.maintenance-stuck', 'Remove the obstacle, or shut the guest down. A reboot of the node would interrupt it.'), { vmid: '101', node: 'node2' }),
      finding('ha/maintenance:node2', 'warning', message('finding.ha.maintenance', 'node node2 is in maintenance mode', { node: 'node2' }), message('remedy.ha.maintenance', "When the work is done, run 'ha-manager crm-command node-maintenance disable node2'.", { node: 'node2' }), { node: 'node2', ...staying }),
    ]);
  },
};

const today = stateOf((): { report?: Report } => ({}));

export function play(cluster: Cluster, day: keyof typeof DAYS) {
  today(cluster).report = DAYS[day](cluster);
}

export const health: Answers = {
  'GET /cluster/quorate/health': cluster => today(cluster).report ?? usual(cluster),
  'GET /cluster/quorate/notices': cluster => (today(cluster).report ? [] : [{ file: 'ha/rules.cfg', line: 12, ...codedField('reason', 'ha.guest-missing', 'the guest of vm:200 does not exist', { sid: 'vm:200' }) }]),
  'GET /cluster/status': ({ nodes }) => [
    { type: 'cluster', name: 'lyon', quorate: Number(nodes.filter(node => node.status === 'online').length > nodes.length / 2), nodes: nodes.length },
    ...nodes.map(({ node, status }, index) => ({ type: 'node', name: node, nodeid: index + 1, ip: `192.0.2.${index + 1}`, online: Number(status === 'online'), local: Number(index === 0) })),
  ],
};
