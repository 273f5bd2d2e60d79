// The last results of backups, as the server has recorded them. Times are seconds since 1970.
import type { BackupGuestResult, BackupNodeResult, BackupResultsAnswer } from '../api/answers';
import type { Sign } from '../guests/guests';
import { say } from '../ui/messages';
import { moment } from '../ui/units';
import { n, t } from '../ui/words';

/** One node's last run of a job. */
export type Run = BackupNodeResult;
export type GuestResult = BackupGuestResult;
export type Results = BackupResultsAnswer;

/** A result in words, and the task whose log has the details. */
export type Outcome = Sign & { upid?: string };

const never = (word: string): Outcome => ({ shape: 'dot', tone: 'off', word });

/** @param running the backup task that is running on the node */
const pending = (due: number, running?: string): Outcome =>
  running
    ? { shape: 'busy', tone: '', word: t('in progress'), upid: running }
    : { shape: 'warn', tone: 'warn', word: t('no result for the run due at {time}', { time: moment(due) }) };

export function runOutcome(result: Run, running?: string): Outcome {
  const { endtime, guests = 0, failed, error, upid, due } = result;
  if (due) {
    return pending(due, running);
  }
  if (error || failed) {
    return {
      shape: 'warn',
      tone: 'bad',
      word: error
        ? t('failed: {why}', { why: say(result, 'error') })
        : n(guests, '{failed} of {n} guest failed', '{failed} of {n} guests failed', { failed: failed ?? 0 }),
      upid,
    };
  }
  return endtime
    ? { shape: 'ok', tone: 'ok', word: n(guests, '{n} guest backed up', '{n} guests backed up'), upid }
    : never(t('no run recorded'));
}

export function guestOutcome(result: GuestResult, running?: string): Outcome {
  const { success, removed, failure, upid, due } = result;
  if (failure && !(due && running)) {
    return { shape: 'warn', tone: 'bad', word: t('failed at {time}: {why}', { time: moment(failure), why: say(result, 'error') }), upid };
  }
  if (due) {
    return pending(due, running);
  }
  if (removed) {
    const word = t('the backup of {time} no longer exists', { time: moment(removed) });
    return success ? { ...never(word), upid } : { shape: 'warn', tone: 'warn', word, upid };
  }
  return success ? { shape: 'ok', tone: 'ok', word: t('OK'), upid } : never(t('no backup recorded'));
}
