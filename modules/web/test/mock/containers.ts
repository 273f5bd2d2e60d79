// Containers: their creation, configuration and volumes.
import type { Guest } from '../../src/guests/guests';
import { Refusal, stateOf, type Answers } from './api';
import { Cluster, GIB, now } from './cluster';

type Options = Record<string, string | number>;

export const TEMPLATE = 'debian-13-standard_13.1-2_amd64.tar.zst';

const NUMBERS = new Set(['cores', 'cpulimit', 'cpuunits', 'memory', 'swap', 'tty', 'onboot', 'protection', 'console', 'unprivileged']);

/** The options that a running container takes at once. */
const AT_ONCE = /^(?:cores|cpulimit|cpuunits|memory|swap|onboot|startup|protection|description|tags|net\d+|unused\d+)$/;

/** By VMID; a pending null is a deletion. */
const configs = stateOf(() => new Map<string, { current: Options; pending: Record<string, string | number | null> }>());

function add(cluster: Cluster, vmid: number, node: string, status: string, current: Options) {
  const runs = Number(status === 'running');
  const guest: Guest = { id: `lxc/${vmid}`, type: 'lxc', vmid, node, name: String(current.hostname), status, template: 0, cpu: runs * 0.02, maxcpu: Number(current.cores ?? 16), mem: runs * 0.1 * GIB, maxmem: (Number(current.memory) / 1024) * GIB, uptime: runs * 86400 };
  cluster.guests.push(guest);
  configs(cluster).set(String(vmid), { current, pending: {} });
}

/** The cluster with a container template and two containers: proxy (150) runs on node1, wiki (151) is stopped on node2. */
export function withContainers(cluster = new Cluster()): Cluster {
  const options = (vmid: number, hostname: string) => ({
    arch: 'amd64',
    ostype: 'debian',
    hostname,
    unprivileged: 1,
    features: 'nesting=1',
    cores: 2,
    memory: 1024,
    swap: 512,
    rootfs: `vmstore:${vmid}/vm-${vmid}-disk-0.raw,size=8G`,
    mp0: `vmstore:${vmid}/vm-${vmid}-disk-1.raw,mp=/srv/data,backup=1,acl=1,size=32G`,
    net0: `name=eth0,bridge=vmbr0,firewall=1,hwaddr=BC:24:11:00:01:${vmid - 100},ip=dhcp,type=veth`,
  });
  add(cluster, 150, 'node1', 'running', options(150, 'proxy'));
  add(cluster, 151, 'node2', 'stopped', options(151, 'wiki'));
  cluster.storages.filter(each => each.content.includes('images') && !each.content.includes('rootdir')).forEach(each => (each.content += ',rootdir'));
  cluster.volumes.push({ volid: `local:vztmpl/${TEMPLATE}`, content: 'vztmpl', format: 'tzst', size: 0.12 * GIB, ctime: now() - 86400 });
  return cluster;
}

function stored(cluster: Cluster, id: string) {
  const found = configs(cluster).get(id);
  if (!found) {
    throw new Refusal(`Configuration file 'nodes/node1/lxc/${id}.conf' does not exist`);
  }
  return found;
}

const typed = (id: string, key: string, value: string) => (NUMBERS.has(key) ? Number(value) : /^(?:rootfs|mp\d+)$/.test(key) ? value.replace(/^(\w+):([\d.]+)(,.*)?$/, `$1:${id}/vm-${id}-disk-9.raw$3,size=$2G`) : value);

function change(cluster: Cluster, id: string, { digest, delete: gone = '', revert = '', ...set }: Record<string, string>) {
  if (digest && digest !== 'x') {
    throw new Refusal('detected modified configuration - file changed by other user? Try again.');
  }
  const { current, pending } = stored(cluster, id);
  const waits = (key: string) => cluster.guest(id).status === 'running' && !AT_ONCE.test(key) && !(key.startsWith('mp') && !(key in current));
  revert.split(',').forEach(key => delete pending[key]);
  for (const [key, value] of Object.entries(set)) {
    (waits(key) ? pending : current)[key] = typed(id, key, value);
    if (current.unused0 === value.split(',')[0]) {
      delete current.unused0;
    }
  }
  for (const key of gone.split(',').filter(Boolean)) {
    if (waits(key)) {
      pending[key] = null;
      continue;
    }
    if (key.startsWith('mp')) {
      current.unused0 = String(current[key]).split(',')[0];
    }
    delete current[key];
  }
}

const CT = '/nodes/\\w+/lxc/(\\d+)';

export const containers: Answers = {
  'POST /nodes/(\\w+)/lxc': (cluster, [node], { vmid, start, ...given }) => {
    const options = Object.entries(given).filter(([key]) => !['ostemplate', 'password', 'ssh-public-keys', 'pool', 'ha-managed'].includes(key));
    return cluster.start('vzcreate', vmid, () => add(cluster, Number(vmid), node, start === '1' ? 'running' : 'stopped', Object.fromEntries(options.map(([key, value]) => [key, typed(vmid, key, value)]))));
  },
  [`GET ${CT}/config`]: (cluster, [id], { current: only }) => {
    const { current, pending } = stored(cluster, id);
    return { ...Object.fromEntries(Object.entries({ ...current, ...(only ? {} : pending) }).filter(([, value]) => value !== null)), digest: 'x' };
  },
  [`PUT ${CT}/config`]: (cluster, [id], wanted) => change(cluster, id, wanted),
  [`GET ${CT}/pending`]: (cluster, [id]) => {
    const { current, pending } = stored(cluster, id);
    const rows = Object.keys({ ...current, ...pending }).map(key => ({ key, value: current[key], ...(pending[key] === null ? { delete: 1 } : { pending: pending[key] }) }));
    return [...rows, { key: 'digest', value: 'x' }];
  },
  [`GET ${CT}/interfaces`]: (cluster, [id]) => (cluster.guest(id).status === 'running' ? [{ name: 'eth0', hwaddr: 'bc:24:11:00:01:50', inet: '10.0.0.150/24', 'ip-addresses': [{ 'ip-address': '10.0.0.150', 'ip-address-type': 'inet', prefix: 24 }] }] : null),
  [`PUT ${CT}/resize`]: (cluster, [id], { disk, size }) =>
    cluster.start('resize', id, () => {
      const { current } = stored(cluster, id);
      current[disk] = String(current[disk]).replace(/size=\w+/, `size=${size}`);
    }),
  [`POST ${CT}/move_volume`]: (cluster, [id], { volume, storage }) =>
    cluster.start('move_volume', id, () => {
      const { current } = stored(cluster, id);
      current[volume] = String(current[volume]).replace(/^\w+/, storage);
    }),
};
