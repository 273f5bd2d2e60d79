// Backup jobs, backups, restores and replication.
import type { Job } from '../../src/backup/jobs';
import type { Results } from '../../src/backup/results';
import type { Guest } from '../../src/guests/guests';
import { NEXT, Refusal, stateOf, type Answer, type Answers } from './api';
import { Cluster, GIB, now } from './cluster';
import { apply } from './storage';

const HOUR = 3600;
const DAY = 24 * HOUR;

function archive(storage: string, { type, vmid, name }: Guest, ctime: number) {
  const stamp = new Date(ctime * 1000).toISOString().slice(0, 19).replace(/[-:]/g, '_').replace('T', '-');
  return { volid: `${storage}:backup/vzdump-${type}-${vmid}-${stamp}.tar`, content: 'backup', format: 'tar', size: 9 * GIB, vmid, subtype: type, ctime, protected: 0, notes: name };
}

/** A cluster whose backup storage is active, and has three backups of each of these guests. */
export function withBackups(vmids: number[], cluster = new Cluster()): Cluster {
  Object.assign(cluster.storages[2], { active: 1, total: 8000 * GIB, used: 3000 * GIB, avail: 5000 * GIB });
  cluster.volumes.push(...vmids.flatMap(vmid => [1, 2, 3].map(day => archive('backup', cluster.guest(String(vmid)), Date.UTC(2026, 0, day, 2) / 1000))));
  return cluster;
}

function selects(job: Job, guest: Guest) {
  const has = (option: string) => String(job[option] ?? '').split(',').includes(String(guest.vmid));
  return (job.vmid ? has('vmid') : !job.pool || job.pool === guest.pool) && !has('exclude') && (job.node ?? guest.node) === guest.node;
}

/** With `failed`, a guest's backup and a replication have failed, and a node has missed its run. */
export const mishaps = stateOf(() => ({ failed: false }));

const LAST_NIGHT = now() - 15 * HOUR;

/** The last run of the job `nightly`, whose three guests are on three nodes. */
function lastNight(cluster: Cluster) {
  const upid = (node: string) => `UPID:${node}:000004D2:000000FF:${LAST_NIGHT.toString(16).toUpperCase()}:vzdump::root@pam:`;
  const nodes = ['node1', 'node2', 'node3'];
  const runs = nodes.map(node => ({ node, endtime: LAST_NIGHT, guests: 1, failed: 0, upid: upid(node) }));
  const guests = nodes.map(node => ({ success: LAST_NIGHT, upid: upid(node) }));
  if (!mishaps(cluster).failed) {
    return { runs, guests };
  }
  return {
    runs: [runs[0], { ...runs[1], failed: 1 }, { node: 'node3', due: LAST_NIGHT }],
    guests: [guests[0], { ...guests[1], success: LAST_NIGHT - DAY, failure: LAST_NIGHT, error: 'No space left on device' }, { due: LAST_NIGHT }],
  };
}

const results = (cluster: Cluster): Results => ({
  jobs: cluster.jobs.map(job => ({ id: job.id, nodes: job.id === 'nightly' ? lastNight(cluster).runs : [...new Set(cluster.guests.filter(guest => selects(job, guest)).map(guest => guest.node))].map(node => ({ node })) })),
  guests: cluster.guests.map(guest => ({ vmid: guest.vmid, jobs: cluster.jobs.filter(job => selects(job, guest)).map(job => job.id), ...lastNight(cluster).guests[guest.vmid - 100] })),
});

function one<T extends { id: string }>(jobs: T[], id: string): T {
  const found = jobs.find(job => job.id === id);
  if (!found) {
    throw new Refusal(`no such job '${id}'`);
  }
  return found;
}

/** Only keep-last is applied. */
function marks({ volumes }: Cluster, storage: string, { vmid, 'prune-backups': rule }: Record<string, string>) {
  const own = volumes.filter(volume => volume.volid.startsWith(`${storage}:backup/`) && (!vmid || String(volume.vmid) === vmid)).sort((a, b) => (b.ctime ?? 0) - (a.ctime ?? 0));
  const last = Number(/keep-last=(\d+)/.exec(rule)?.[1] ?? Infinity);
  return own.map(volume => ({ volid: volume.volid, ctime: volume.ctime, vmid: volume.vmid, type: 'qemu', mark: own.filter(each => each.vmid === volume.vmid).indexOf(volume) < last ? 'keep' : 'remove' }));
}

/** The method also creates guests, which other areas answer. */
const restore: Answer = (cluster, [node, type], wanted) => {
  if (!wanted.archive && !wanted.restore) {
    return NEXT;
  }
  const source = cluster.guest(/[-/](\d+)[-/]/.exec(wanted.archive ?? wanted.ostemplate)?.[1] ?? '');
  const copy: Guest = { ...source, id: `${type}/${wanted.vmid}`, vmid: Number(wanted.vmid), node, status: 'stopped' };
  return cluster.start(type === 'lxc' ? 'vzrestore' : 'qmrestore', wanted.vmid, () => wanted.force || cluster.guests.push(copy));
};

export const backup: Answers = {
  'GET /cluster/backup': ({ jobs }) => jobs,
  'POST /cluster/backup': ({ jobs }, _, wanted) => apply(jobs[jobs.push({ id: `backup-${jobs.length}`, enabled: 1, 'next-run': now() + HOUR }) - 1], wanted),
  'PUT /cluster/backup/([\\w-]+)': ({ jobs }, [id], wanted) => apply(one(jobs, id), wanted),
  'DELETE /cluster/backup/([\\w-]+)': ({ jobs }, [id]) => void jobs.splice(jobs.indexOf(one(jobs, id)), 1),
  'GET /cluster/backup/([\\w-]+)/included_volumes': ({ jobs, guests }, [id]) => ({
    children: guests
      .filter(guest => selects(one(jobs, id), guest))
      .map(({ vmid, name, type }) => ({ id: vmid, name, type, children: [{ id: 'scsi0', name: `vmstore:${vmid}/vm-${vmid}-disk-0.qcow2`, included: 1, reason: 'included in the backup', leaf: 1 }] })),
  }),
  'GET /cluster/backup-info/not-backed-up': ({ jobs, guests }) => guests.filter(guest => !jobs.some(job => job.enabled && selects(job, guest))).map(({ vmid, name, type }) => ({ vmid, name, type })),
  'GET /cluster/quorate/backups': results,
  'GET /cluster/jobs/schedule-analyze': (_, __, { schedule }) => {
    if (schedule === 'sometimes') {
      throw new Refusal("'sometimes' is not a valid schedule");
    }
    return [{ timestamp: now() + HOUR }];
  },
  'POST /nodes/\\w+/vzdump': (cluster, _, { vmid = '', storage }) => cluster.start('vzdump', vmid.includes(',') ? '' : vmid, () => cluster.volumes.push(...vmid.split(',').filter(Boolean).map(id => archive(storage, cluster.guest(id), now())))),
  'GET /nodes/\\w+/vzdump/extractconfig': (_, __, { volume }) => (/-lxc-|\/ct\//.test(volume) ? 'hostname: saved\nrootfs: vmstore:200/vm-200-disk-0.raw,size=8G\n' : 'name: saved\nmemory: 8192\n'),
  'POST /nodes/\\w+/storage/[\\w-]+/quorate/verify-backup': cluster => cluster.start('verifybackup', ''),
  'GET /nodes/\\w+/storage/([\\w-]+)/prunebackups': (cluster, [storage], wanted) => marks(cluster, storage, wanted),
  'DELETE /nodes/\\w+/storage/([\\w-]+)/prunebackups': (cluster, [storage], wanted) => {
    const doomed = marks(cluster, storage, wanted).filter(({ mark }) => mark === 'remove');
    return cluster.start('prunebackups', storage, () => doomed.forEach(({ volid }) => cluster.volumes.splice(cluster.volumes.findIndex(volume => volume.volid === volid), 1)));
  },
  'POST /nodes/(\\w+)/(qemu|lxc)': restore,

  'GET /cluster/replication': ({ replications }) => replications,
  'POST /cluster/replication': ({ replications }, _, { id, target, schedule }) => void replications.push({ id, guest: parseInt(id), target, schedule }),
  'GET /cluster/replication/([\\d-]+)': ({ replications }, [id]) => ({ ...one(replications, id), digest: 'r1' }),
  'PUT /cluster/replication/([\\d-]+)': ({ replications }, [id], wanted) => apply(one(replications, id) as never, wanted),
  'DELETE /cluster/replication/([\\d-]+)': ({ replications }, [id], { keep, force }) =>
    void (force ? replications.splice(replications.indexOf(one(replications, id)), 1) : (one(replications, id).remove_job = keep ? 'local' : 'full')),
  'GET /nodes/(\\w+)/replication': (cluster, [node]) =>
    cluster.replications
      .filter(({ guest }) => cluster.guests.some(each => each.vmid === guest && each.node === node))
      .map(({ id }) => ({ id, last_sync: id === '100-0' || id === '103-0' ? now() - 400 : 0, next_sync: now() + 500, duration: 3.2, fail_count: 0, ...(id === '103-0' && mishaps(cluster).failed ? { fail_count: 1, error: 'node3 has no storage "local-zfs"' } : {}) })),
  'GET /nodes/\\w+/replication/([\\d-]+)/log': (_, [id]) => [{ n: 1, t: `${id}: start replication job` }],
  'POST /nodes/\\w+/replication/[\\d-]+/schedule_now': () => null,
};
