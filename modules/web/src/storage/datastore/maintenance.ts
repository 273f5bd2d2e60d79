// A datastore's garbage collection, verification and sync.
import type { MaintenanceStatus } from '../../api/answers';
import { call } from '../../api/session.svelte';
import type { Outcome } from '../../backup/results';
import { say } from '../../ui/messages';
import { moment } from '../../ui/units';
import { t } from '../../ui/words';
import { storagePath, type Location } from '../volumes';

export const jobName = ({ job }: MaintenanceStatus) => ({ gc: t('Garbage collection'), verify: t('Verification'), sync: t('Sync') })[job];

export function jobOutcome({ job, running, last }: MaintenanceStatus, damaged = 0): Outcome {
  if (running) {
    return { shape: 'busy', tone: '', word: t('in progress'), upid: running };
  }
  if (!last) {
    return { shape: 'dot', tone: 'off', word: t('no run recorded') };
  }
  const time = moment(last.endtime);
  if (job === 'verify' && damaged && !last.error) {
    return { shape: 'warn', tone: 'bad', word: t('completed at {time}; damaged backups: {n}', { time, n: damaged }), upid: last.upid };
  }
  return last.error
    ? { shape: 'warn', tone: 'bad', word: t('failed at {time}: {why}', { time, why: say(last, 'error') }), upid: last.upid }
    : { shape: 'ok', tone: 'ok', word: t('completed at {time}', { time }), upid: last.upid };
}

export const collect = (place: Location) => call<string>('POST', `${storagePath(place)}/quorate/gc`);
export const verifyAll = (place: Location) => call<string>('POST', `${storagePath(place)}/quorate/verify`);
