// Storages, their content, and scans.
import { Refusal, stateOf, type Answers } from './api';
import { GIB, now, type Cluster } from './cluster';
import { holdsOn } from './session';

type Options = Record<string, string | number>;

/** The options that `cluster.storages` does not have. */
const optionsOf = stateOf<Record<string, Options>>(() => ({
  vmstore: { server: '10.0.0.9', export: '/srv/vms', bwlimit: 'restore=1000' },
  local: { path: '/var/lib/vz' },
  backup: { server: '10.0.0.10', export: '/srv/backup', 'prune-backups': 'keep-last=3' },
}));

function storageOf({ storages }: Cluster, id: string) {
  const found = storages.find(each => each.storage === id);
  if (!found) {
    throw new Refusal(`storage '${id}' does not exist`);
  }
  return found;
}

/** As the API does it: `delete` names the options to remove. */
export function apply(target: Record<string, unknown>, { delete: gone = '', ...set }: Record<string, string>) {
  Object.entries(set).forEach(([key, value]) => (target[key] = /^[01]$/.test(value) ? Number(value) : value));
  [...gone.split(','), 'digest', 'password', 'keyring'].forEach(key => delete target[key]);
}

const ONE = '/nodes/\\w+/storage/([\\w-]+)';

export const storageAnswers: Answers = {
  'GET /storage': cluster => cluster.storages.map(({ storage, type, content, shared }) => ({ ...optionsOf(cluster)[storage], storage, type, content, ...(shared ? { shared } : {}), digest: 'd1' })),
  'GET /storage/([\\w-]+)': (cluster, [storage]) => ({ ...optionsOf(cluster)[storage], storage, type: storageOf(cluster, storage).type, content: storageOf(cluster, storage).content, digest: 'd1' }),
  'POST /storage': (cluster, _, { storage, type, content, ...options }) => {
    if (cluster.storages.some(each => each.storage === storage)) {
      throw new Refusal(`storage ID '${storage}' already defined`);
    }
    apply((optionsOf(cluster)[storage] = {}), options);
    cluster.storages.push({ storage, type, content, enabled: 1, active: 1, shared: Number(options.shared ?? /nfs|cifs|rbd|cephfs|iscsi/.test(type)), total: 100 * GIB, used: GIB, avail: 99 * GIB });
    return { storage, type };
  },
  'PUT /storage/([\\w-]+)': (cluster, [id], { content, ...options }) => {
    const changed = storageOf(cluster, id);
    changed.content = content ?? changed.content;
    apply((optionsOf(cluster)[id] ??= {}), options);
    changed.enabled = optionsOf(cluster)[id].disable ? 0 : 1;
    return { storage: id, type: changed.type };
  },
  'DELETE /storage/([\\w-]+)': (cluster, [id]) => void cluster.storages.splice(cluster.storages.indexOf(storageOf(cluster, id)), 1),

  'GET /nodes/\\w+/scan/nfs': () => [{ path: '/srv/iso', options: '*' }, { path: '/srv/more', options: '10.0.0.0/24' }],
  'GET /nodes/\\w+/scan/cifs': () => [{ share: 'backups', description: '' }],
  'GET /nodes/\\w+/scan/iscsi': (_, __, { portal }) => [{ target: 'iqn.2026-01.org.example:san', portal: `${portal}:3260` }],
  'GET /nodes/\\w+/scan/lvm': () => [{ vg: 'data', size: 900 * GIB, free: 100 * GIB }],
  'GET /nodes/\\w+/scan/lvmthin': () => [{ lv: 'thin' }],
  'GET /nodes/\\w+/scan/zfs': () => {
    throw new Refusal("'zfs' is not installed on this node: install the package 'zfsutils-linux'");
  },

  'GET /nodes/\\w+/storage': cluster => cluster.storages.filter(({ storage }) => holdsOn(cluster, `/storage/${storage}`, 'Datastore.Audit')),
  [`GET ${ONE}/content`]: ({ volumes }, [id], { content, vmid }) => volumes.filter(volume => volume.volid.startsWith(`${id}:`) && (!content || volume.content === content) && (!vmid || String(volume.vmid) === vmid)),
  [`PUT ${ONE}/content/(.+)`]: ({ volumes }, [, volid], changes) => apply(volumes.find(volume => volume.volid === volid) as never, changes),
  [`DELETE ${ONE}/content/(.+)`]: (cluster, [, volid]) => cluster.start('imgdel', '', () => cluster.volumes.splice(cluster.volumes.findIndex(volume => volume.volid === volid), 1)),
  [`POST ${ONE}/upload`]: cluster => cluster.start('imgcopy', ''),
  [`POST ${ONE}/download-url`]: (cluster, [id], { content, filename }) => cluster.start('download', id, () => cluster.volumes.push({ volid: `${id}:${content}/${filename}`, content, format: filename.replace(/.*\./, ''), size: GIB, ctime: now() })),
  [`GET ${ONE}/import-metadata`]: (_, __, { volume }) => ({ type: 'vm', source: 'ovf', 'create-args': { name: 'appliance', cores: 2, memory: 2048 }, disks: { scsi0: `${volume}/disk1.vmdk` }, net: { net0: { model: 'virtio' } } }),

  'GET /nodes/\\w+/aplinfo': () => [
    { template: 'alpine-3.22-default_20250617_amd64.tar.xz', section: 'system', headline: 'Alpine 3.22' },
    { template: 'debian-13-standard_13.1-2_amd64.tar.zst', section: 'system', headline: 'Debian 13' },
  ],
  'POST /nodes/\\w+/aplinfo': (cluster, _, { storage, template }) => cluster.start('download', storage, () => cluster.volumes.push({ volid: `${storage}:vztmpl/${template}`, content: 'vztmpl', format: 'txz', size: GIB / 8, ctime: now() })),
  'POST /nodes/\\w+/aplinfo/build': (cluster, _, { storage }) => cluster.start('aplbuild', storage, () => cluster.volumes.push({ volid: `${storage}:vztmpl/debian-13.tar.zst`, content: 'vztmpl', format: 'tzst', size: GIB / 8, ctime: now() })),
  'GET /cluster/template-mirrors': () => [],
  'POST /cluster/template-mirrors': () => null,
  'POST /nodes/\\w+/aplinfo/update': cluster => cluster.start('aplupdate', ''),
};
