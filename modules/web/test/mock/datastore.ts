// Datastores: their jobs and keys, file restore, boot tests and live restore.
import type { DatastoreStatus, FileRow, KeyStatus, RestoreStatus, StorageVolume } from '../../src/api/answers';
import { Refusal, stateOf, type Answers } from './api';
import { Cluster, GIB, now } from './cluster';

const HOUR = 3600;
const FINGERPRINT = '3f:a1:09:c4:77:e2:5b:10';
const UPID = 'UPID:node1:000004D2:000000FF:6B2CFFCA:datastore-gc:vault:root@pam:';
export const KEY = 'an exported key';

export const datastoreState = stateOf(() => ({ key: 'none' as KeyStatus['state'], restore: 'failed' as RestoreStatus['state'], readOnly: false }));

function stored(group: string, day: number, more: Partial<StorageVolume>): StorageVolume {
  const time = `2026-02-0${day}T02:00:00Z`;
  return { volid: `vault:backup/${group}/${time}`, content: 'backup', format: 'pbs-vm', size: 32 * GIB, ctime: Date.parse(time) / 1000, encrypted: FINGERPRINT, ...more };
}

/** A cluster with the datastores `vault`, which has backups of each kind, and `offsite`. */
export function withDatastores(cluster = new Cluster()): Cluster {
  for (const storage of ['vault', 'offsite']) {
    cluster.storages.push({ storage, type: 'datastore', content: 'backup', enabled: 1, active: 1, shared: 1, total: 4000 * GIB, used: 300 * GIB, avail: 3700 * GIB });
  }
  const time = now() - 20 * HOUR;
  cluster.volumes.push(
    stored('vm/100', 4, { vmid: 100, subtype: 'qemu', notes: 'nightly', verification: { state: 'ok', time, reason: '' }, 'boot-test': { state: 'passed', time, seconds: 21, reason: '' } }),
    stored('vm/101', 3, { vmid: 101, subtype: 'qemu', pinned: ['vm-111'], verification: { state: 'failed', time, reason: 'checksum mismatch' }, 'boot-test': { state: 'failed', time, seconds: 300, reason: 'timeout' } }),
    stored('ct/150', 2, { vmid: 150, subtype: 'lxc', format: 'pbs-ct' }),
    stored('host/demo', 1, { format: 'cluster-config', size: 90_000 }),
  );
  return cluster;
}

function status(cluster: Cluster, storage: string): DatastoreStatus {
  if (datastoreState(cluster).readOnly) {
    return { storage, 'read-only': 1, backups: 4, jobs: [] };
  }
  const last = { upid: UPID, starttime: now() - 6 * HOUR, endtime: now() - 5 * HOUR };
  return {
    storage, 'read-only': 0, backups: 4, damaged: 1, unverified: 2, deduplication: 12.34, 'sync-to': 'offsite',
    usage: { time: last.endtime, logical: 3702 * GIB, stored: 300 * GIB, chunks: 150_000, freed: GIB },
    jobs: [
      { job: 'gc', schedule: '06:00', 'next-run': now() + 18 * HOUR, node: 'node1', last },
      { job: 'verify', node: 'node1' },
      { job: 'sync', schedule: 'hourly', 'next-run': now() + HOUR, node: 'node2', last: { ...last, error: 'No space left on device' } },
    ],
  };
}

function key(cluster: Cluster, state = datastoreState(cluster).key): KeyStatus {
  datastoreState(cluster).key = state;
  return { state, ...(state !== 'none' && { fingerprint: FINGERPRINT }), ...(state === 'ready' && { exported: now() }) };
}

/** The entries of each directory, with their types. */
const FILES: Record<string, Record<string, string>> = {
  '': { sda1: 'd', sda2: 'v' },
  '/sda1': { 'notes <b>>>.txt': 'f', vmlinuz: 'l', etc: 'd', spool: 'd' },
  '/sda1/etc': {},
  '/sda1/spool': Object.fromEntries(Array.from({ length: 600 }, (_, index) => [`mail${1000 + index}`, 'f'])),
};

function files(filepath: string): FileRow[] {
  const path = filepath === '/' ? '' : atob(filepath);
  if (!(path in FILES)) {
    throw new Refusal('no known file system');
  }
  return Object.entries(FILES[path]).map(([text, type]) => ({ filepath: btoa(`${path}/${text}`), text, type, leaf: 'dv'.includes(type) ? 0 : 1, size: 5000, mtime: now() - 90 * HOUR }));
}

const ONE = '/nodes/\\w+/storage/([\\w-]+)';
const KEY_PATH = '/storage/[\\w-]+/quorate/key';
const RESTORE = '/nodes/\\w+/qemu/(\\d+)/quorate/live-restore';

export const datastore: Answers = {
  [`GET ${ONE}/quorate/datastore`]: (cluster, [storage]) => status(cluster, storage),
  [`POST ${ONE}/quorate/(gc|verify|sync)`]: (cluster, [storage, job]) => cluster.start(`datastore-${job}`, storage),
  [`POST ${ONE}/boot-test`]: (cluster, _, { volume }) => cluster.start('boottest', volume.split('/')[2]),
  [`GET ${ONE}/file-restore/list`]: (_, __, { filepath }) => files(filepath),
  [`GET ${ONE}/file-restore/download`]: (_, __, { filepath }) => atob(filepath),

  [`GET ${KEY_PATH}`]: cluster => key(cluster),
  [`POST ${KEY_PATH}`]: cluster => key(cluster, 'unexported'),
  [`PUT ${KEY_PATH}`]: cluster => key(cluster, 'ready'),
  [`POST ${KEY_PATH}/export`]: (cluster, _, { record }) => ({ fingerprint: key(cluster, record === '0' ? undefined : 'ready').fingerprint, key: KEY }),

  [`GET ${RESTORE}`]: (cluster, [vmid]) => {
    const state = datastoreState(cluster).restore;
    return { vmid: Number(vmid), state, archive: 'vault:backup/vm/101/2026-02-03T02:00:00Z', percent: 42, ...(state === 'failed' && { error: 'checksum mismatch' }) };
  },
  [`POST ${RESTORE}`]: (cluster, [vmid]) => cluster.start('qmrestore', vmid, () => (datastoreState(cluster).restore = 'copying')),
  [`DELETE ${RESTORE}`]: (cluster, [vmid]) => cluster.start('qmrestore', vmid, () => delete cluster.guest(vmid).lock),
};
