// A VM's configuration with its pending changes, its disks, the node's devices, and new VMs.
import type { Config } from '../../src/guests/hardware';
import { Refusal, stateOf, type Answers } from './api';
import type { Cluster } from './cluster';

/** By VMID: the running values of the options that have a pending change; undefined = not set. */
export const running = stateOf<Record<string, Partial<Config> | undefined>>(() => ({ 100: { memory: '4096' } }));

const VM = '/nodes/\\w+/qemu/(\\d+)';
const DRIVE = /^(?:ide|sata|scsi|virtio|efidisk|tpmstate)\d+$/;

const refused = (key: string, why: string) => new Refusal('Parameter verification failed.', 400, { [key]: why });

/** "vmstore:32" becomes a volume; an imported image has 3 GiB. */
function allocated(id: string, key: string, value: string) {
  const [, storage, gib, rest] = (DRIVE.test(key) && /^([\w-]+):([\d.]+|cloudinit)(,.*|)$/.exec(value)) || [];
  if (!storage) {
    return value;
  }
  const kept = rest.replace(/,(?:format|import-from)=[^,]*/g, '');
  return gib === 'cloudinit' ? `${storage}:${id}/vm-${id}-cloudinit.qcow2,media=cdrom,size=4M` : `${storage}:${id}/vm-${id}-disk-${key.at(-1)}.qcow2${kept},size=${Number(gib) || 3}G`;
}

const stored = (id: string, wanted: Record<string, string>) => Object.fromEntries(Object.entries(wanted).map(([key, value]) => [key, key === 'cipassword' ? '**********' : allocated(id, key, value)]));

function configure(cluster: Cluster, id: string, { revert, ...wanted }: Record<string, string>) {
  if (Number(wanted.cores) > 1024) {
    throw refused('cores', 'must be between 1 and 1024');
  }
  const tag = /tag=(\d+)/.exec(wanted.net0 ?? '')?.[1];
  if (Number(tag) > 4094) {
    throw refused('net0', `net0: tag '${tag}' is outside the range 1 to 4094`);
  }
  const config = cluster.config(id);
  for (const key of revert?.split(',') ?? []) {
    wanted[key] = String(running(cluster)[id]?.[key]);
    delete running(cluster)[id]?.[key];
  }
  const volume = (value: unknown) => String(value).split(',')[0];
  const gone = wanted.delete?.split(',') ?? [];
  const detached = gone.filter(key => DRIVE.test(key) && !String(config[key]).includes('media=cdrom')).map((key, index) => [`unused${index}`, volume(config[key])]);
  const attached = Object.keys(config).filter(key => key.startsWith('unused') && Object.values(wanted).map(volume).includes(volume(config[key])));
  cluster.change(id, { ...stored(id, wanted), ...Object.fromEntries(detached), delete: [...gone, ...attached].join(',') });
}

function pending(cluster: Cluster, id: string) {
  const before = running(cluster)[id] ?? {};
  const next = cluster.config(id);
  return Object.keys({ ...before, ...next }).map(key => (key in before ? { key, value: before[key], ...(key in next ? { pending: next[key] } : { delete: 1 }) } : { key, value: next[key] }));
}

export const hardware: Answers = {
  [`PUT ${VM}/config`]: (cluster, [id], wanted) => configure(cluster, id, wanted),
  [`POST ${VM}/config`]: (cluster, [id], wanted) => cluster.start('qmconfig', id, () => configure(cluster, id, wanted)),
  [`GET ${VM}/pending`]: (cluster, [id]) => pending(cluster, id),
  [`GET ${VM}/cloudinit`]: (cluster, [id]) => Object.entries(cluster.config(id)).flatMap(([key, value]) => (/^(?:ci|sshkeys|ipconfig)/.test(key) ? [{ key, pending: value }] : [])),
  [`PUT ${VM}/cloudinit`]: () => undefined,
  [`PUT ${VM}/resize`]: (cluster, [id], { disk, size }) => cluster.start('resize', id, () => cluster.change(id, { [disk]: String(cluster.config(id)[disk]).replace(/size=\w+/, `size=${size}`) })),
  [`POST ${VM}/move_disk`]: (cluster, [id], { disk, storage }) => cluster.start('qmmove', id, () => cluster.change(id, storage ? { [disk]: String(cluster.config(id)[disk]).replace(/^[^:]+/, storage) } : { delete: disk })),
  'POST /nodes/(\\w+)/qemu': (cluster, [node], wanted) => {
    if (cluster.guests.some(guest => String(guest.vmid) === wanted.vmid)) {
      throw refused('vmid', `VM ${wanted.vmid} exists already`);
    }
    return cluster.start('qmcreate', wanted.vmid, () => {
      const { vmid, ...config } = wanted;
      cluster.add(node, wanted);
      Object.assign(cluster.config(vmid), stored(vmid, config));
    });
  },
  'GET /nodes/\\w+/capabilities/qemu/cpu': () => ['EPYC', 'host', 'kvm64', 'max', 'x86-64-v2-AES', 'x86-64-v3'].map(name => ({ name, vendor: name === 'EPYC' ? 'AuthenticAMD' : 'default', custom: 0 })),
  'GET /nodes/\\w+/capabilities/qemu/machines': () => ['i440fx', 'q35'].map(type => ({ id: `pc-${type}-10.0`, type, version: '10.0' })),
  'GET /nodes/\\w+/hardware/pci': () => [0, 1].map(part => ({ id: `0000:01:00.${part}`, class: '0x020000', vendor: '0x8086', device: '0x1572', vendor_name: 'Intel Corporation', device_name: 'X710', iommugroup: 14 })),
  'GET /nodes/\\w+/hardware/usb': () => [
    { busnum: 1, devnum: 1, class: 9, level: 0, port: 0, vendid: '1d6b', prodid: '0002', speed: '480' },
    { busnum: 1, devnum: 2, class: 0, level: 1, port: 4, vendid: '0529', prodid: '0001', speed: '12', usbpath: '1-4', product: 'Licence key' },
  ],
  'GET /cluster/mapping/(pci|usb|dir)': (_, [kind]) => ({ pci: [{ id: 'gpu', map: ['node=node3,path=0000:41:00,id=10de:27b8'] }], dir: [{ id: 'media', map: ['node=node3,path=/srv/media'] }] })[kind] ?? [],
};
