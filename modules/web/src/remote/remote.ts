// The states of remotes, syncs, claims and recovery plans in words.
import type { ClaimStatus, GuestResult, PlanStatus, RemoteStatus, RemoteSyncRow, RunResult } from '../api/answers';
import type { Sign } from '../guests/guests';
import { say } from '../ui/messages';
import { duration } from '../ui/units';
import { t } from '../ui/words';

const ok = (word: string): Sign => ({ shape: 'ok', tone: 'ok', word });
const warning = (word: string): Sign => ({ shape: 'warn', tone: 'warn', word });
const bad = (word: string): Sign => ({ shape: 'warn', tone: 'bad', word });
const unknown = (word: string): Sign => ({ shape: 'unknown', tone: 'off', word });
const idle = (word: string): Sign => ({ shape: 'stop', tone: 'off', word });

/** Empty for a duration that is not known. */
export const span = (seconds?: number) => (seconds === undefined ? '' : duration(seconds));

/** The worst result of the nodes' probes. */
export function linkOf(status?: RemoteStatus): Sign {
  const failed = status?.probes.find(probe => probe.state !== 'ok');
  if (failed) {
    return bad(t('{what}: {why}', { what: failed.node, why: say(failed, 'error') }));
  }
  if (!status?.probes.length) {
    return unknown(status && !status.sends ? t('not checked without a token') : t('not checked yet'));
  }
  return ok(t('reachable in {ms} ms', { ms: Math.max(...status.probes.map(probe => probe['round-trip-ms'] ?? 0)) }));
}

export function syncOf(row: RemoteSyncRow): Sign {
  if (row.running) {
    return { shape: 'busy', tone: '', word: t('in progress') };
  }
  if (!row.enabled) {
    return idle(t('disabled'));
  }
  if (row.error) {
    return bad(t('failed: {why}', { why: say(row, 'error') }));
  }
  return row.age === undefined ? warning(t('no replica yet')) : row.overdue ? warning(t('overdue')) : ok(t('OK'));
}

export function claimOf(claim: ClaimStatus): Sign {
  if (claim['both-ran']) {
    return bad(t('ran in both clusters'));
  }
  switch (claim.state) {
    case 'owner':
      return ok(t('this cluster'));
    case 'standby':
      return idle(t('the other cluster'));
    case 'unconfirmed':
      return warning(t('this cluster, without confirmation'));
    default:
      return warning(say(claim, 'reason') || claim.state);
  }
}

export const kindOf = (kind: RunResult['kind']) =>
  ({ test: t('Test'), switchover: t('Switchover'), failover: t('Failover'), failback: t('Failback') })[kind];

export function outcomeOf(run: RunResult): Sign {
  if (run.outcome === 'failed') {
    return bad(run.error ? t('failed: {why}', { why: say(run, 'error') }) : t('failed'));
  }
  return run.outcome === 'ok' ? ok(t('OK')) : unknown(t('status unknown'));
}

/** A guest without a readiness check is only known to have started. */
export function resultOf(guest: GuestResult): Sign {
  const time = span((guest['elapsed-ms'] ?? 0) / 1000);
  switch (guest.state) {
    case 'ready':
      return ok(t('ready after {time}', { time }));
    case 'started':
      return ok(t('started after {time}, readiness not checked', { time }));
    case 'stopped':
      return idle(t('not started'));
    case 'failed':
      return bad(guest.error ? t('failed: {why}', { why: say(guest, 'error') }) : t('failed'));
    default:
      return unknown(t('status unknown'));
  }
}

/** Where a plan's guests run, and thus which runs belong in this cluster. */
export function placeOf({ location, remote }: PlanStatus): string {
  switch (location) {
    case 'here':
      return t('The guests run in this cluster. A test or a failover is started in {remote}.', { remote });
    case 'remote':
      return t('The guests run in {remote}. A switchover or a failback is started there.', { remote });
    case 'split':
      return t('Some guests run in this cluster, and some in {remote}.', { remote });
    default:
      return t('None of its guests has been replicated yet.');
  }
}
