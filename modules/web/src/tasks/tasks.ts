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
  qmstart: () => t('Start {whom}'),
  qmstop: () => t('Stop {whom}'),
  qmshutdown: () => t('Shut down {whom}'),
  qmreboot: () => t('Reboot {whom}'),
  qmreset: () => t('Reset {whom}'),
  qmsuspend: () => t('Suspend {whom}'),
  qmpause: () => t('Pause {whom}'),
  qmresume: () => t('Resume {whom}'),
  qmigrate: () => t('Migrate {whom}'),
  qmcreate: () => t('Create {whom}'),
  qmdestroy: () => t('Remove {whom}'),
  qmconfig: () => t('Configure {whom}'),
  qmclone: () => t('Clone {whom}'),
  qmtemplate: () => t('Convert {whom} to a template'),
  qmsnapshot: () => t('Snapshot {whom}'),
  qmdelsnapshot: () => t('Delete a snapshot of {whom}'),
  qmrollback: () => t('Roll back {whom}'),
  qmmove: () => t('Move a disk of {whom}'),
  resize: () => t('Resize a disk of {whom}'),
  vzdump: () => t('Back up {whom}'),
  qmrestore: () => t('Restore {whom}'),
  imgcopy: () => t('Upload a file'),
  imgdel: () => t('Remove a volume'),
  download: () => t('Download a file'),
  qdevicesetup: () => t('Set up QDevice'),
  vncproxy: () => t('Console of {whom}'),
  termproxy: () => t('Console of {whom}'),
  vncshell: () => t('Node shell'),
  hastart: () => t('HA request: start {whom}'),
  hastop: () => t('HA request: stop {whom}'),
  hamigrate: () => t('HA request: migrate {whom}'),
  startall: () => t('Bulk start'),
  stopall: () => t('Bulk shutdown'),
  migrateall: () => t('Bulk migration'),
  suspendall: () => t('Bulk suspend'),
  bulkstart: () => t('Bulk start'),
  clustershutdown: () => t('Cluster shutdown'),
  bulkshutdown: () => t('Bulk shutdown'),
  bulkmigrate: () => t('Bulk migration'),
  bulksuspend: () => t('Bulk suspend'),
  cephinstall: () => t('Install Ceph'),
  ...Object.fromEntries(['mon', 'mgr', 'mds', 'osd', 'pool'].flatMap(kind => [[`cephcreate${kind}`, () => t('Create {whom}')], [`cephdestroy${kind}`, () => t('Remove {whom}')]])),
  clustercreate: () => t('Create cluster'),
  clusterjoin: () => t('Join cluster'),
};

/** @param guest the guest's name, where it is known */
export function title(task: Pick<Task, 'type' | 'id'>, guest?: string): string {
  const whom = guest ? `${guest} (${task.id})` : task.id;
  const name = NAMES[task.type]?.() ?? (whom ? '{type}: {whom}' : '{type}');
  return name.replace('{type}', () => task.type).replace('{whom}', () => whom);
}

export function outcome(task: Pick<Task, 'endtime' | 'status'>): Sign {
  if (!task.endtime) {
    return { shape: 'busy', tone: 'busy', word: t('running') };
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
