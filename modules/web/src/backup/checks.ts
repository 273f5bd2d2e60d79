// What verifications and boot tests have found out about a backup in a datastore.
import type { Stored } from '../storage/volumes';
import { say } from '../ui/messages';
import { moment } from '../ui/units';
import { t } from '../ui/words';
import type { Outcome } from './results';

const unknown = (word: string): Outcome => ({ shape: 'dot', tone: 'off', word });

export function verificationOf({ verification, suspect }: Stored): Outcome {
  if (suspect && verification?.state !== 'failed') {
    return { shape: 'warn', tone: 'warn', word: t('suspect: it may lack data') };
  }
  if (!verification) {
    return unknown(t('not verified'));
  }
  const time = moment(verification.time);
  if (verification.state === 'failed') {
    return { shape: 'warn', tone: 'bad', word: t('damaged: {why}', { why: say(verification, 'reason') }) };
  }
  if (verification.state === 'unknown') {
    return unknown(say(verification, 'reason'));
  }
  return verification.state === 'ok'
    ? { shape: 'ok', tone: 'ok', word: t('OK, {time}', { time }) }
    : unknown(t('checksums only, {time}', { time }));
}

/** Whose a backup is, unless it may be that of the guest that has its ID now. */
export function otherOwner({ owner }: Stored): string {
  const words: Record<string, string> = {
    'former-guest': t('former guest'),
    'other-cluster': t('another cluster'),
    'other-guest': t('another guest'),
  };
  return words[owner ?? ''] ?? '';
}

export function bootTestOf({ 'boot-test': test }: Stored): Outcome {
  if (!test) {
    return unknown(t('not tested'));
  }
  const values = { time: moment(test.time), why: say(test, 'reason') };
  if (test.state === 'failed') {
    return { shape: 'warn', tone: 'bad', word: t('failed at {time}: {why}', values) };
  }
  return test.state === 'passed' ? { shape: 'ok', tone: 'ok', word: t('OK, {time}', values) } : unknown(t('not tested: {why}', values));
}
