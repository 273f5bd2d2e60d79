// What a new guest is made of, as the API's parameters.
import type { Storage } from './storages';

export interface Wish {
  vmid: string;
  name: string;
  cores: string;
  memoryGib: string;
  storage: Storage | undefined;
  diskGib: string;
  /** Empty = no network card; one without a bridge would reach the host's own networks. */
  bridge: string;
  vlan: string;
  /** Empty = its network boots it. */
  image: string;
  windows: boolean;
  start: boolean;
}

/** Storages of files, where only this format can take snapshots. */
const FILES = new Set(['dir', 'nfs', 'cifs', 'btrfs', 'cephfs']);

const MIB_IN_GIB = 1024;

export function creation(wish: Wish): Record<string, string> {
  const format = FILES.has(wish.storage?.type ?? '') ? ',format=qcow2' : '';
  return {
    vmid: wish.vmid,
    name: wish.name,
    cores: wish.cores,
    memory: String(Math.round(Number(wish.memoryGib) * MIB_IN_GIB)),
    ostype: wish.windows ? 'win11' : 'l26',
    scsihw: 'virtio-scsi-single',
    scsi0: `${wish.storage?.storage ?? ''}:${wish.diskGib}${format},discard=on`,
    ...(wish.bridge ? { net0: `virtio,bridge=${wish.bridge}${wish.vlan ? `,tag=${wish.vlan}` : ''}` } : {}),
    ...(wish.image ? { ide2: `${wish.image},media=cdrom` } : {}),
    // A way in when its screen or network fails.
    serial0: 'socket',
    boot: wish.image ? 'order=scsi0;ide2' : wish.bridge ? 'order=scsi0;net0' : 'order=scsi0',
    ...(wish.start ? { start: '1' } : {}),
  };
}
