// The API parameters of a new guest.
import type { Storage } from './storages';

export interface Wish {
  vmid: string;
  name: string;
  cores: string;
  memoryGib: string;
  storage: Storage | undefined;
  diskGib: string;
  /** Empty = no network device; one without a bridge would reach the host's own networks. */
  bridge: string;
  vlan: string;
  /** Empty = network boot. */
  image: string;
  windows: boolean;
  start: boolean;
}

/** File storages, on which only this format supports snapshots. */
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
    // Access for when the screen or network fails.
    serial0: 'socket',
    boot: wish.image ? 'order=scsi0;ide2' : wish.bridge ? 'order=scsi0;net0' : 'order=scsi0',
    ...(wish.start ? { start: '1' } : {}),
  };
}
