// Replication jobs: their configuration, and their status on the source node.
import type { ReplicationJobRow, ReplicationStatusRow } from '../api/answers';
import type { Sign } from '../guests/guests';
import { say } from '../ui/messages';
import { t } from '../ui/words';
import { isOn } from '../api/edit';
import { isCd, storageOf } from '../guests/hardware';
import { partsOf } from '../guests/property';

export const USUAL_SCHEDULE = '*/15';

/** The options of a valid job. One with `remove_job` is marked for removal, and `rate` is in MB/s. */
export type Job = ReplicationJobRow & {
  guest: number;
  target: string;
  source?: string;
  schedule?: string;
  rate?: number;
  disable?: number;
  comment?: string;
  remove_job?: string;
};

export type State = Partial<ReplicationStatusRow>;

/** Only a replica that the guest can fail over to is ok. */
export function health(state: State | undefined): 'busy' | 'bad' | 'warn' | 'ok' {
  if (state?.pid) {
    return 'busy';
  }
  if (state?.fail_count || state?.error) {
    return 'bad';
  }
  return state?.last_sync && !state.warning ? 'ok' : 'warn';
}

function working(warning: string): Sign {
  return warning ? { shape: 'warn', tone: 'warn', word: warning } : { shape: 'ok', tone: 'ok', word: t('OK') };
}

/**
 * A job's state in words.
 * @param state undefined while the guest's node has not reported it
 * @param unknown why it has not
 */
export function statusOf(job: Job, state: State | undefined, unknown: string, targetOnline: boolean): Sign {
  const because = (what: string, why?: string) => (why ? t('{what}: {why}', { what, why }) : what);
  if (job.remove_job) {
    return { shape: 'close', tone: 'off', word: because(t('being removed'), state && say(state, 'error')) };
  }
  if (job.disable) {
    return { shape: 'stop', tone: 'off', word: t('disabled') };
  }
  if (!state) {
    return { shape: 'unknown', tone: unknown ? 'warn' : 'off', word: because(t('status unknown'), unknown) };
  }
  switch (health(state)) {
    case 'busy':
      return { shape: 'busy', tone: '', word: t('in progress') };
    case 'bad':
      return { shape: 'warn', tone: 'bad', word: state.error ? t('failed: {why}', { why: say(state, 'error') }) : t('failed') };
    case 'warn':
      return {
        shape: 'warn',
        tone: 'warn',
        word: because(state.last_sync ? t('synced, with a warning') : t('no replica yet'), say(state, 'warning')),
      };
    default:
      return targetOnline
        ? working(say(state, 'freeze-warning'))
        : { shape: 'warn', tone: 'warn', word: t('{node} is offline', { node: job.target }) };
  }
}

/** The first number that the guest's jobs leave free. */
export function freeNumber(jobs: Job[], guest: string): string {
  const taken = new Set(jobs.map(job => job.id));
  let number = 0;
  while (taken.has(`${guest}-${number}`)) {
    number++;
  }
  return `${guest}-${number}`;
}

const VOLUME = /^(?:rootfs|(?:ide|sata|scsi|virtio|efidisk|tpmstate|mp|unused)\d+)$/;

/** Whether a job would have something to send. @param shared the names of the shared storages */
export const hasReplicableDisk = (config: Record<string, unknown>, shared: string[]) =>
  Object.entries(config).some(([key, value]) => {
    const parts = partsOf(String(value), 'file');
    const storage = storageOf(parts.get('file') ?? parts.get('volume') ?? '');
    return VOLUME.test(key) && storage && !shared.includes(storage) && !isCd(String(value)) && isOn(parts.get('replicate'), true);
  });
