// A cluster of three nodes that does not exist.
import type { UserRow } from '../../src/api/answers';
import type { Guest, NodeRow } from '../../src/guests/guests';
import type { Job } from '../../src/backup/jobs';
import type { HistoryRow } from '../../src/guests/changes';
import type { Config } from '../../src/guests/hardware';
import type { Snapshot } from '../../src/guests/snapshots';
import type { Storage, Volume } from '../../src/guests/storages';
import type { Options } from '../../src/options/options';
import type { Job as Replication } from '../../src/replication/jobs';
import type { Task } from '../../src/tasks/tasks';

export const GIB = 1024 ** 3;
const DAY = 86400;

export const LOST_AGO = 9 * DAY;

const NAMES = ['web-01', 'web-02', 'db-primary', 'db-replica', 'erp-app', 'mail', 'files', 'dns-1', 'dns-2', '<b>not bold</b>', 'gitlab', 'erp-rehearsal-2026-12-migration-to-v19', 'debian-13'];

export const now = () => Math.floor(Date.now() / 1000);

function guest(name: string, index: number): Guest {
  const gib = ((index % 4) + 1) * 4;
  return {
    id: `qemu/${100 + index}`,
    type: 'qemu',
    vmid: 100 + index,
    node: `node${(index % 3) + 1}`,
    name,
    status: index === 11 || index === 12 ? 'stopped' : 'running',
    template: index === 12 ? 1 : 0,
    maxcpu: 4,
    maxmem: gib * GIB,
    cpu: ((index * 17) % 60) / 100,
    mem: gib * GIB * 0.67,
    uptime: DAY * (index + 2),
    ...(index < 8 ? { hastate: index === 7 ? 'error' : 'started' } : {}),
    ...(index === 2 ? { tags: 'prod;db' } : {}),
    ...(index === 6 ? { lock: 'backup' } : {}),
  };
}

export class Cluster {
  /** Who signed in last. */
  user = '';
  /** All that the console asked, as "VERB /path". */
  readonly requests: { call: string; parameters: Record<string, string> }[] = [];
  /** The requests for which the mock has no answer. */
  readonly unanswered = new Set<string>();
  readonly nodes: NodeRow[] = [1, 2, 3].map(n => ({ id: `node/node${n}`, type: 'node', node: `node${n}`, status: 'online', cpu: 0.09 * n * n, maxcpu: 16, mem: (30 + 40 * n) * GIB, maxmem: 192 * GIB, uptime: 40 * DAY }));
  readonly guests: Guest[] = NAMES.map(guest);
  readonly tasks: Task[] = [
    this.task('qmigrate', '104', 900, 9, 'OK'),
    this.task('qmstart', '107', 1300, 2, 'start failed: storage "nfs" is not mounted on node2'),
    this.task('qmconfig', '100', DAY, 1, 'WARNINGS: 1'),
    ...['101', '102', '105'].map((id, index) => this.task('qmstart', id, LOST_AGO - 2, 2 + index, 'OK', 'root@pam')),
  ];

  readonly snapshots = new Map<string, Snapshot[]>([['102', [{ name: 'before-v18', description: 'Debian 12', snaptime: now() - 90 * DAY }, { name: 'before-v19-patch', parent: 'before-v18', snaptime: now() - DAY }]]]);
  readonly storages: Storage[] = [
    { storage: 'vmstore', type: 'nfs', content: 'images,iso', enabled: 1, active: 1, shared: 1, total: 6400 * GIB, used: 2100 * GIB, avail: 4300 * GIB },
    { storage: 'local', type: 'dir', content: 'backup,images,iso,vztmpl', enabled: 1, active: 1, shared: 0, total: 94 * GIB, used: 88 * GIB, avail: 6 * GIB },
    { storage: 'backup', type: 'nfs', content: 'backup', enabled: 1, active: 0, shared: 1, total: 0, used: 0, avail: 0 },
  ];
  readonly volumes: Volume[] = [
    { volid: 'vmstore:iso/debian-13.3.0-amd64-netinst.iso', content: 'iso', format: 'iso', size: 0.8 * GIB, ctime: now() - 9 * DAY },
    { volid: 'vmstore:100/vm-100-disk-0.qcow2', content: 'images', format: 'qcow2', size: 32 * GIB, vmid: 100, ctime: now() - 99 * DAY },
    { volid: 'local:iso/virtio-win.iso', content: 'iso', format: 'iso', size: 0.7 * GIB, ctime: now() - 20 * DAY },
  ];
  readonly replications: Replication[] = [
    { id: '100-0', guest: 100, target: 'node2', schedule: '*/15' },
    { id: '103-0', guest: 103, target: 'node3', schedule: 'hourly', comment: 'to the other building' },
  ];
  readonly changes: (HistoryRow & { id: string })[] = [{ id: '102', number: 7, time: now() - 9 * DAY, user: 'ops@pve', change: 'changed', diff: '-scsi0: vmstore:102/vm-102-disk-0.qcow2,size=20G\n+scsi0: vmstore:102/vm-102-disk-0.qcow2,discard=on,size=32G\n' }];
  readonly jobs: Job[] = [{ id: 'nightly', enabled: 1, schedule: '02:00', storage: 'backup', vmid: '100,101,102', 'prune-backups': 'keep-daily=7', 'next-run': now() + 9 * 3600 }];
  readonly users: UserRow[] = [
    { userid: 'root@pam', enable: 1, email: 'root@example.org', tokens: [{ tokenid: 'monitoring' }] },
    { userid: 'ops@pve', enable: 1, firstname: 'Operations', groups: 'admins', comment: 'the shift on duty' },
    { userid: 'intern@pve', enable: 0 },
  ];
  /** Second factors of the one user who has any. */
  readonly factors: { id: string; type: string; description: string; enable: number; credential?: string }[] = [];
  /** What a node's network is to become, as a diff; empty when nothing is prepared. */
  prepared = '';
  readonly options: Options = { ha: { shutdown_policy: 'migrate' }, keyboard: 'fr' };
  /** When HA is armed again, in seconds since 1970; 0 = it is armed. */
  armedAgain = 0;
  /** The node that is being emptied. */
  resting = '';
  private readonly configs = new Map<string, Config>();

  /** How long a task takes. */
  taskMs = 2000;

  /** @param count of guests, to see how many the console can bear */
  constructor(count = 0) {
    for (let index = NAMES.length; index < count; index++) {
      this.guests.push(guest(`guest-${index}`, index));
    }
  }

  guest(id: string): Guest {
    const found = this.guests.find(each => String(each.vmid) === id);
    if (!found) {
      throw new Error(`Configuration file 'nodes/node1/qemu-server/${id}.conf' does not exist`);
    }
    return found;
  }

  config(id: string): Config {
    const known = this.configs.get(id);
    if (known) {
      return known;
    }
    const { name, vmid } = this.guest(id);
    const made: Config = {
      name,
      cores: 4,
      memory: '8192',
      boot: 'order=scsi0',
      ide2: 'none,media=cdrom',
      scsi0: `vmstore:${id}/vm-${id}-disk-0.qcow2,discard=on,size=32G`,
      net0: 'virtio=BC:24:11:2E:C5:01,bridge=vmbr0,tag=20',
      onboot: 1,
      agent: 'enabled=1',
      ostype: 'l26',
      ...(vmid === 102 ? { serial0: 'socket' } : {}),
      ...(vmid % 3 ? {} : { description: 'Stop erp-app first.\nOwner: **database team**' }),
      digest: 'x',
    };
    this.configs.set(id, made);
    return made;
  }

  change(id: string, wanted: Record<string, string>) {
    const { digest, delete: gone = '', ...set } = wanted;
    const lines = Object.entries(set).map(([key, value]) => `${key in this.config(id) ? `-${key}: ${this.config(id)[key]}\n` : ''}+${key}: ${value}\n`);
    this.changes.unshift({ id, number: this.changes.length + 7, time: now(), user: 'ops@pve', change: 'changed', diff: lines.join('') });
    const changed: Config = { ...this.config(id), ...set, digest: digest ?? 'x' };
    gone.split(',').forEach(key => delete changed[key]);
    this.configs.set(id, changed);
  }

  add(node: string, { vmid, start, ...config }: Record<string, string>) {
    const gib = Number(config.memory) / 1024;
    this.guests.push({ ...guest(config.name, 0), id: `qemu/${vmid}`, vmid: Number(vmid), node, status: start ? 'running' : 'stopped', maxcpu: Number(config.cores), maxmem: gib * GIB, mem: start ? GIB : 0, uptime: 1, hastate: undefined });
    this.configs.set(vmid, { ...config, scsi0: `vmstore:${vmid}/vm-${vmid}-disk-0.qcow2,size=32G`, digest: 'y' });
  }

  private task(type: string, id: string, age: number, took: number, status: string, user = 'ops@pve'): Task {
    const node = this.guests.find(each => String(each.vmid) === id)?.node ?? 'node1';
    const start = now() - age;
    const upid = `UPID:${node}:000004D2:${(this.tasks?.length ?? 0).toString(16).padStart(8, '0')}:${start.toString(16).toUpperCase().padStart(8, '0')}:${type}:${id}:${user}:`;
    return { upid, node, type, id, user, starttime: start, ...(took ? { endtime: start + took, status } : {}) };
  }

  /** Something that takes a while, and what it changes when it is done. */
  start(type: string, id: string, done: () => void = () => {}, status = 'OK'): string {
    const started = this.task(type, id, 0, 0, '');
    this.tasks.unshift(started);
    setTimeout(() => {
      Object.assign(started, { endtime: now(), status });
      if (status === 'OK') {
        done();
      }
    }, this.taskMs).unref();
    return started.upid;
  }
}
