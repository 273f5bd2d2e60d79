// The image formats of new disks.
import { plain } from '../settings/kinds';
import type { Storage } from '../storages';

/** File storages on which only qcow2 supports snapshots. */
const FILES = new Set(['dir', 'nfs', 'cifs', 'cephfs']);

export const hasFormats = (storage: Pick<Storage, 'type'> | undefined) => FILES.has(storage?.type ?? '');

export const formats = () => plain('qcow2', 'raw');
