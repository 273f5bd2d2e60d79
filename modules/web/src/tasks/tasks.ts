// Task descriptions.
import type { TaskSummary } from '../api/answers';
import type { Guest, Sign } from '../guests/guests';
import { say } from '../ui/messages';
import { language, t } from '../ui/words';
import { nameOfType } from './names';

export type Task = Omit<TaskSummary, 'pid' | 'pstart'>;

/** @param guest the guest's name, where it is known */
export function title(task: Pick<Task, 'type' | 'id'>, guest?: string): string {
  const whom = guest ? `${guest} (${task.id})` : task.id;
  const name = (task.type === 'vzdump' && !whom ? t('Backup job') : nameOfType(task.type)) ?? (whom ? '{type}: {whom}' : '{type}');
  return name
    .replace('{type}', () => task.type)
    .replace('{whom}', () => whom)
    .trim();
}

/** French has one word for a running guest and another for a running task. */
export const runningWord = () => (language().startsWith('fr') ? t('in progress') : t('running'));

export function outcome(task: Pick<Task, 'endtime' | 'status'>): Sign {
  if (!task.endtime) {
    return { shape: 'busy', tone: 'busy', word: runningWord() };
  }
  if (task.status === 'OK') {
    return { shape: 'ok', tone: 'ok', word: t('done') };
  }
  return task.status?.startsWith('WARNINGS')
    ? { shape: 'warn', tone: 'warn', word: t('done, with warnings') }
    : { shape: 'warn', tone: 'bad', word: t('failed') };
}

/** The result; for a failure, the first line of the task's error. */
export const result = (task: Pick<Task, 'endtime' | 'status'>) =>
  outcome(task).tone === 'bad' ? say(task, 'status').split('\n')[0] : outcome(task).word;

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

/** An open console or shell, which runs as long as somebody looks. */
export const isSession = (task: Task) => /^(?:vnc|term|spice)/.test(task.type);

const isWorking = (task: Task) => !task.endtime && !isSession(task);

const LATEST = 3;

/** Each of these polls its log, and a browser has six connections to a node. */
const WORKING_MAX = 4;

/** For the drawer: the tasks at work, then the latest others. @param tasks newest first */
export const newest = (tasks: Task[]) => [
  ...tasks.filter(isWorking).slice(0, WORKING_MAX),
  ...tasks.filter(task => !isWorking(task)).slice(0, LATEST),
];

/** How many tasks are at work, how many consoles are open, and how many tasks failed on the given day. */
export const tally = (tasks: Task[], day: Date) => ({
  running: tasks.filter(isWorking).length,
  consoles: tasks.filter(task => !task.endtime && isSession(task)).length,
  failed: tasks.filter(task => outcome(task).tone === 'bad' && new Date((task.endtime ?? 0) * 1000).toDateString() === day.toDateString())
    .length,
});
