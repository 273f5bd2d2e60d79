// What VMs and containers have in common: power, snapshots, clones, migration, history, metrics and consoles.
import { Refusal, type Answers } from './api';
import { GIB, now, type Cluster } from './cluster';
import { history } from './history';

const GUEST = '/nodes/\\w+/(?:qemu|lxc)/(\\d+)';
const VM = '/nodes/\\w+/qemu/(\\d+)';

/** This guest ignores requests to shut down. */
const STUBBORN = '105';

/** The type of a task, which differs between VMs and containers. */
const task = (cluster: Cluster, id: string, what: string) => (cluster.guest(id).type === 'lxc' ? `vz${what}` : what === 'migrate' ? 'qmigrate' : `qm${what}`);

const snapshotsOf = (cluster: Cluster, id: string) => cluster.snapshots.get(id) ?? [];

function power(cluster: Cluster, id: string, what: string, toDisk: boolean) {
  const guest = cluster.guest(id);
  if (guest.lock && guest.lock !== 'suspended') {
    throw new Refusal(`VM is locked (${guest.lock})`);
  }
  const paused = what === 'suspend' && !toDisk;
  const done = () =>
    Object.assign(guest, {
      status: what === 'stop' || what === 'shutdown' || toDisk ? 'stopped' : 'running',
      qmpstatus: paused ? 'paused' : undefined,
      'status-reason': paused ? 'paused by an administrator' : undefined,
      lock: toDisk ? 'suspended' : undefined,
    });
  return cluster.start(task(cluster, id, what), id, done, id === STUBBORN && what === 'shutdown' ? 'the guest did not shut down within 60 s' : 'OK');
}

export const guests: Answers = {
  [`POST ${GUEST}/status/(\\w+)`]: (cluster, [id, what], { todisk }) => power(cluster, id, what, todisk === '1'),
  [`GET ${GUEST}/feature`]: () => ({ hasFeature: 1 }),
  [`GET ${GUEST}/snapshot`]: (cluster, [id]) => [...snapshotsOf(cluster, id), { name: 'current', description: 'You are here!', parent: snapshotsOf(cluster, id).at(-1)?.name }],
  [`POST ${GUEST}/snapshot`]: (cluster, [id], { snapname, description = '', vmstate = '0' }) =>
    cluster.start(task(cluster, id, 'snapshot'), id, () => {
      const before = snapshotsOf(cluster, id);
      cluster.snapshots.set(id, [...before, { name: snapname, description, parent: before.at(-1)?.name, snaptime: now(), vmstate: Number(vmstate) }]);
    }),
  [`PUT ${GUEST}/snapshot/([\\w-]+)/config`]: (cluster, [id, name], { description }) => void Object.assign(snapshotsOf(cluster, id).find(each => each.name === name) ?? {}, { description }),
  [`POST ${GUEST}/snapshot/[\\w-]+/rollback`]: (cluster, [id]) => cluster.start(task(cluster, id, 'rollback'), id),
  [`DELETE ${GUEST}/snapshot/([\\w-]+)`]: (cluster, [id, name]) => cluster.start(task(cluster, id, 'delsnapshot'), id, () => cluster.snapshots.set(id, snapshotsOf(cluster, id).filter(each => each.name !== name))),
  [`POST ${VM}/clone`]: (cluster, [id], { newid, name, target }) =>
    cluster.start('qmclone', id, () => cluster.add(target ?? cluster.guest(id).node, { ...(cluster.config(id) as Record<string, string>), vmid: newid, name })),
  [`POST ${GUEST}/clone`]: (cluster, [id], { newid, hostname }) =>
    cluster.start('vzclone', id, () => cluster.guests.push({ ...cluster.guest(id), id: `lxc/${newid}`, vmid: Number(newid), name: hostname, status: 'stopped' })),
  [`POST ${GUEST}/template`]: (cluster, [id]) => {
    const upid = cluster.start(task(cluster, id, 'template'), id, () => (cluster.guest(id).template = 1));
    return cluster.guest(id).type === 'lxc' ? null : upid;
  },
  [`DELETE ${GUEST}`]: (cluster, [id]) => {
    if (cluster.guest(id).status === 'running') {
      throw new Refusal(`VM ${id} is running: shut it down first`);
    }
    return cluster.start(task(cluster, id, 'destroy'), id, () => cluster.guests.splice(cluster.guests.indexOf(cluster.guest(id)), 1));
  },
  [`GET ${VM}/migrate`]: () => ({
    running: 1,
    allowed_nodes: [],
    not_allowed_nodes: { node1: { reasons: ["the bridge 'vmbr1' is not on node1"] }, node3: { reasons: ["ide2: the storage 'local' is not shared"] } },
    local_disks: [{ volid: 'local:iso/virtio-win.iso', drivename: 'ide2', cdrom: 1 }],
  }),
  [`GET ${GUEST}/migrate`]: () => ({ running: 1, 'allowed-nodes': ['node3'], 'not-allowed-nodes': { node2: { reasons: ["the bridge 'vmbr1' is not on node2"] } } }),
  [`GET ${VM}/quorate/migration-forecast`]: () => ({ memory: 4 * GIB, dirtied: 2e7, times: [{ speed: '1 Gbit/s', seconds: 41 }, { speed: '10 Gbit/s', seconds: 4 }] }),
  [`POST ${GUEST}/migrate`]: (cluster, [id], { target }) => cluster.start(task(cluster, id, 'migrate'), id, () => (cluster.guest(id).node = target)),
  [`GET ${VM}/agent/network-get-interfaces`]: () => ({
    result: [
      { name: 'lo', 'ip-addresses': [{ 'ip-address': '127.0.0.1' }] },
      { name: 'eth0', 'ip-addresses': [{ 'ip-address': '10.0.0.52' }, { 'ip-address': '2001:db8::52' }, { 'ip-address': 'fe80::1' }] },
    ],
  }),
  [`GET ${VM}/agent/get-osinfo`]: () => ({ result: { 'pretty-name': 'Debian GNU/Linux 13 (trixie)', 'kernel-release': '6.12.48' } }),
  'GET /nodes/\\w+/quorate/history': (cluster, _, { path }) => cluster.changes.filter(change => path.endsWith(`/${change.id}.conf`)),
  'GET /nodes/\\w+/(?:(qemu|lxc|storage)/([\\w-]+)/)?rrddata': (cluster, [kind, id], { timeframe }) => {
    const idle = cluster.guests.some(guest => String(guest.vmid) === id && guest.status === 'stopped');
    return history(kind, timeframe).map(row => (idle ? { time: (row as { time: number }).time } : row));
  },
  'POST /nodes/\\w+/(?:(?:qemu|lxc)/\\d+/)?(vnc|term)proxy': (_, [kind]) => ({ port: kind === 'vnc' ? '5900' : '5901', ticket: 'PVEVNC:mock', user: 'ops@pve' }),
};
