// Task descriptions.
import type { Guest } from '../guests/guests';
import type { Sign } from '../guests/guests';
import { t } from '../ui/words';

export interface Task {
  upid: string;
  node: string;
  type: string;
  id: string;
  user: string;
  starttime: number;
  endtime?: number;
  /** Absent or RUNNING while it runs. */
  status?: string;
}

const NAMES: Record<string, () => string> = {
  qmstart: () => t('Start of {whom}'),
  qmstop: () => t('Stop of {whom}'),
  qmshutdown: () => t('Shutdown of {whom}'),
  qmreboot: () => t('Reboot of {whom}'),
  qmreset: () => t('Reset of {whom}'),
  qmsuspend: () => t('Suspension of {whom}'),
  qmpause: () => t('Pause of {whom}'),
  qmresume: () => t('Resumption of {whom}'),
  qmigrate: () => t('Move of {whom}'),
  qmcreate: () => t('Creation of {whom}'),
  qmdestroy: () => t('Removal of {whom}'),
  qmconfig: () => t('Change of {whom}'),
  qmclone: () => t('Clone of {whom}'),
  qmtemplate: () => t('Conversion of {whom} to a template'),
  qmsnapshot: () => t('Snapshot of {whom}'),
  qmdelsnapshot: () => t('Removal of a snapshot of {whom}'),
  qmrollback: () => t('Return of {whom} to a snapshot'),
  qmmove: () => t('Move of a disk of {whom}'),
  resize: () => t('Growth of a disk of {whom}'),
  vzdump: () => t('Backup of {whom}'),
  qmrestore: () => t('Restoration of {whom}'),
  imgcopy: () => t('Upload of a file'),
  imgdel: () => t('Removal of a volume'),
  download: () => t('Fetching of a file'),
  qdevicesetup: () => t('Adding a witness'),
  vncproxy: () => t('Console of {whom}'),
  termproxy: () => t('Console of {whom}'),
  vncshell: () => t('Shell of a node'),
  hastart: () => t('Order to HA to start {whom}'),
  hastop: () => t('Order to HA to stop {whom}'),
  hamigrate: () => t('Order to HA to move {whom}'),
  startall: () => t('Start of all guests'),
  stopall: () => t('Shutdown of all guests'),
  migrateall: () => t('Move of all guests'),
  suspendall: () => t('Suspension of all guests'),
  bulkstart: () => t('Start of all guests'),
  clustershutdown: () => t('Cluster shutdown'),
  bulkshutdown: () => t('Shutdown of all guests'),
  bulkmigrate: () => t('Move of all guests'),
  bulksuspend: () => t('Suspension of all guests'),
  cephinstall: () => t('Installation of Ceph'),
  ...Object.fromEntries(['mon', 'mgr', 'mds', 'osd', 'pool'].flatMap(kind => [[`cephcreate${kind}`, () => t('Creation of {whom}')], [`cephdestroy${kind}`, () => t('Removal of {whom}')]])),
  clustercreate: () => t('Creation of the cluster'),
  clusterjoin: () => t('Joining the cluster'),
};

/** @param guest the guest's name, where it is known */
export function title(task: Pick<Task, 'type' | 'id'>, guest?: string): string {
  const whom = guest ? `${guest} (${task.id})` : task.id;
  const name = NAMES[task.type]?.() ?? (whom ? '{type}: {whom}' : '{type}');
  return name.replace('{type}', () => task.type).replace('{whom}', () => whom);
}

export function outcome(task: Pick<Task, 'endtime' | 'status'>): Sign {
  if (!task.endtime) {
    return { shape: 'busy', tone: 'busy', word: t('runs') };
  }
  if (task.status === 'OK') {
    return { shape: 'ok', tone: 'ok', word: t('done') };
  }
  return task.status?.startsWith('WARNINGS') ? { shape: 'warn', tone: 'warn', word: t('done, with warnings') } : { shape: 'warn', tone: 'bad', word: t('failed') };
}

/** The result; for a failure, the task's error. */
export const result = (task: Pick<Task, 'endtime' | 'status'>) => (outcome(task).tone === 'bad' ? (task.status ?? '') : outcome(task).word);

/** UPID:NODE:PID:PSTART:STARTTIME:TYPE:ID:USER: */
export function parse(upid: string): Task {
  const [, node = '', , , start = '0', type = '', id = '', user = ''] = upid.split(':');
  return { upid, node, type, id, user, starttime: parseInt(start, 16) };
}

/** The task's API path. */
export const pathOf = (upid: string) => `/nodes/${parse(upid).node}/tasks/${encodeURIComponent(upid)}`;

/** A guest's tasks of its node, and the recent ones of the nodes where it was before; newest first. */
export function merged(here: Task[], everywhere: Task[], id: string): Task[] {
  const known = new Set(here.map(task => task.upid));
  return [...here, ...everywhere.filter(task => task.id === id && !known.has(task.upid))].sort((a, b) => b.starttime - a.starttime);
}

export const nameOf = (guests: Guest[], id: string) => guests.find(guest => String(guest.vmid) === id)?.name;
