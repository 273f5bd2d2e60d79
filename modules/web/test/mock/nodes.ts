// A node's host: network, settings, certificates, disks, services and packages.
import { stateOf, type Answers } from './api';
import { GIB, now, type Cluster } from './cluster';
import { driveObstacle } from './codedFields';

const DAY = 86400;
const CD = 'local:iso/virtio-win.iso';
const LOCAL_CD = driveObstacle('ide2', 'migration.local-image', `'${CD}' is on local storage: eject it first`, CD);

export const hosts = stateOf(() => ({
  systemd: true,
  wakes: false,
  custom: true,
  /** The guests that have a local CD in ide2. */
  withCd: [104],
}));

/** What maintenance mode does with each running guest of a node. */
export const leftOn = (cluster: Cluster, node: string) =>
  cluster.guests
    .filter(guest => guest.node === node && guest.status === 'running')
    .map(({ vmid, type, hastate }) => {
      const cd = hosts(cluster).withCd.includes(vmid) && !String(cluster.config(String(vmid)).ide2).startsWith('none');
      const obstacle = hastate ? cd && LOCAL_CD.text : 'is not managed by HA';
      return { sid: `${type === 'lxc' ? 'ct' : 'vm'}:${vmid}`, reason: obstacle || 'is about to migrate', stays: obstacle ? 1 : 0, ...(hastate && cd ? { 'reason-coded': LOCAL_CD } : {}) };
    });

const certificate = (filename: string, name: string, days: number) => ({
  filename,
  subject: `/CN=${name}`,
  issuer: '/CN=Cluster CA',
  notbefore: now() - 90 * DAY,
  notafter: now() + days * DAY,
  san: [name],
  fingerprint: Array(32).fill('A7').join(':'),
  pem: '-----BEGIN CERTIFICATE-----\n',
});

const corosync = { Package: 'corosync', Title: 'cluster engine daemon and utilities', OldVersion: '3.1.9-2', Version: '3.1.9-3' };

export const nodes: Answers = {
  'GET /nodes/\\w+/status': () => ({
    kversion: 'Linux version 6.12.48 (debian)',
    pveversion: 'pve-manager/9.1.1/quorate',
    loadavg: ['0.42', '0.51', '0.48'],
    cpuinfo: { model: 'AMD EPYC 9124 16-Core Processor', cpus: 16, sockets: 1 },
    rootfs: { used: 21 * GIB, total: 94 * GIB },
    swap: { used: 0, total: 8 * GIB },
  }),
  'GET /cluster/ha/quorate/node-maintenance/(\\w+)': (cluster, [node]) => ({ guests: leftOn(cluster, node), 'ceph-obstacle': '' }),
  'GET /nodes/\\w+/wakeonlan': cluster => ({ configured: hosts(cluster).wakes ? 1 : 0 }),
  'GET /nodes/\\w+/config': () => ({ description: 'Rack 4, *unit 12*', wakeonlan: 'mac=BC:24:11:00:00:01,bind-interface=eno1', acme: 'account=lyon', acmedomain0: 'pve.example.org', digest: 'n1' }),
  'GET /nodes/\\w+/dns': () => ({ search: 'example.org', dns1: '10.0.0.53' }),
  'GET /nodes/\\w+/time': () => ({ time: now(), localtime: now() + 3600, timezone: 'Europe/Paris' }),
  'GET /nodes/\\w+/hosts': () => ({ data: '127.0.0.1 localhost\n10.0.0.2 node2.example.org node2\n', digest: 'h1' }),
  '(?:PUT /nodes/\\w+/(?:config|dns|time)|POST /nodes/\\w+/(?:hosts|status|wakeonlan|apt/repositories))': () => undefined,
  'GET /nodes/\\w+/network': () => [
    { iface: 'eno1', type: 'eth', active: 1 },
    { iface: 'vmbr0', type: 'bridge', active: 1, autostart: 1, cidr: '10.0.0.2/24', bridge_ports: 'eno1' },
    { iface: 'vmbr1', type: 'bridge', active: 1, bridge_ports: 'eno2' },
  ],
  'PUT /nodes/\\w+/network/(\\w+)': (cluster, [iface], { cidr }) => void (cluster.prepared = `--- /etc/network/interfaces\n+++ /etc/network/interfaces.new\n iface ${iface} inet static\n+\taddress ${cidr}\n`),
  'PUT /nodes/\\w+/network': cluster => cluster.start('srvreload', 'networking', () => (cluster.prepared = '')),
  'DELETE /nodes/\\w+/network': cluster => void (cluster.prepared = ''),
  'GET /nodes/(\\w+)/certificates/info': (cluster, [node]) => [
    certificate('pve-root-ca.pem', 'Cluster CA', 3500),
    certificate('pve-ssl.pem', node, 640),
    ...(hosts(cluster).custom ? [certificate('pveproxy-ssl.pem', `${node}.example.org`, -2)] : []),
  ],
  '(POST|DELETE) /nodes/\\w+/certificates/custom': (cluster, [verb]) => void (hosts(cluster).custom = verb === 'POST'),
  'GET /nodes/\\w+/services': cluster =>
    (hosts(cluster).systemd ? ['corosync', 'quorate-api', 'quorate-clusterfs', 'quorate-ha', 'chrony', 'iscsid'] : []).map(service => ({
      service,
      desc: '',
      state: service === 'iscsid' ? 'dead' : 'running',
      'active-state': service === 'iscsid' ? 'inactive' : 'active',
      'unit-state': 'enabled',
    })),
  'POST /nodes/\\w+/services/([\\w-]+)/(\\w+)': (cluster, [service, verb]) => cluster.start(`srv${verb}`, service),
  'GET /nodes/\\w+/journal': () => Array.from({ length: 40 }, (_, n) => `Dec 18 10:42:${String(n).padStart(2, '0')} node2 quorate-ha[811]: vm:104 runs on node2 <b>${n}</b>`),
  'GET /nodes/\\w+/disks/list': () => [
    { devpath: '/dev/nvme0n1', size: 894 * GIB, type: 'nvme', model: 'SAMSUNG MZQL2960HCJR-00A07', used: 'LVM', health: 'PASSED', wearout: 97 },
    { devpath: '/dev/sda', size: 3576 * GIB, type: 'ssd', model: 'Micron 5300', health: 'PASSED' },
    { devpath: '/dev/sdb', size: 3576 * GIB, type: 'ssd', model: 'Micron 5300', health: 'FAILED' },
  ],
  'GET /nodes/\\w+/disks/smart': () => ({ health: 'PASSED', type: 'ata', attributes: [{ id: '5', name: 'Reallocated_Sector_Ct', value: 100, worst: 100, threshold: 10, flags: 'PO--CK', fail: '-', raw: '0' }] }),
  'GET /nodes/\\w+/disks/(?:directory|zfs)': () => [],
  'GET /nodes/\\w+/disks/lvm': () => ({ leaf: 0, children: [{ name: 'pve', size: 890 * GIB, free: 216 * GIB, children: [{ name: '/dev/nvme0n1' }] }] }),
  'GET /nodes/\\w+/disks/lvmthin': () => [{ vg: 'pve', lv: 'data', lv_size: 600 * GIB, used: 310 * GIB }],
  '(?:POST|PUT|DELETE) /nodes/\\w+/disks/.+': cluster => cluster.start('diskinit', 'sda'),
  'GET /nodes/\\w+/apt/(?:update|versions)': () => [corosync],
  'POST /nodes/\\w+/apt/update': cluster => cluster.start('aptupdate', ''),
  'GET /nodes/\\w+/apt/repositories': () => ({
    digest: 'r1',
    files: [{ path: '/etc/apt/sources.list.d/debian.sources', repositories: [{ Enabled: 1, Types: ['deb'], URIs: ['http://deb.example.org/debian'], Suites: ['trixie'], Components: ['main'] }] }],
  }),
  'POST /cluster/config/qdevice': (_, __, { authority, certificate: signed }) => (signed ? { done: 'yes' } : authority ? { paste: 'corosync-qnetd-certutil -s', answer: 'certificate' } : { paste: 'corosync-qnetd-certutil -i', answer: 'authority' }),
  'POST /cluster/quorate/join-token': () => ({ information: Buffer.from(JSON.stringify({ ipAddress: '10.0.0.1', fingerprint: 'AA:BB', quorateToken: 'secret' })).toString('base64'), seconds: 10800 }),
  'POST /cluster/ha/quorate/node-maintenance/(\\w+)': (cluster, [node], { action }) => void (cluster.resting = action === 'enable' ? node : ''),
};
