// Backup jobs, and the guests that none of them covers.
import type { Guest } from '../guests/guests';
import { list, n, t } from '../ui/words';

export interface Job {
  id: string;
  enabled: number;
  schedule?: string;
  storage?: string;
  all?: number;
  /** VMIDs. */
  vmid?: string;
  exclude?: string;
  pool?: string;
  comment?: string;
  'prune-backups'?: string;
  /** In seconds since 1970. */
  'next-run'?: number;
}

const ids = (those: string | number | undefined) => String(those ?? '').split(/[,; ]+/).filter(Boolean);

/** Pool membership is not resolved: guests of a job's pool count as covered. */
export function unsaved(guests: Guest[], jobs: Job[]): Guest[] {
  const running = jobs.filter(job => job.enabled);
  const saves = (job: Job, id: string) => job.pool !== undefined || (job.all ? !ids(job.exclude).includes(id) : ids(job.vmid).includes(id));
  return guests.filter(guest => guest.type === 'qemu' && !guest.template && !running.some(job => saves(job, String(guest.vmid))));
}

const KEPT: Record<string, (count: number) => string> = {
  'keep-all': () => t('all'),
  'keep-last': count => n(count, 'last 1', 'last {n}'),
  'keep-hourly': count => n(count, '1 hourly', '{n} hourly'),
  'keep-daily': count => n(count, '1 daily', '{n} daily'),
  'keep-weekly': count => n(count, '1 weekly', '{n} weekly'),
  'keep-monthly': count => n(count, '1 monthly', '{n} monthly'),
  'keep-yearly': count => n(count, '1 yearly', '{n} yearly'),
};

/** "keep-daily=7,keep-weekly=4" in words. */
export const kept = (rule: string) =>
  list(
    rule.split(',').map(part => {
      const [name, count] = part.split('=');
      return KEPT[name]?.(Number(count)) ?? part;
    }),
  );
