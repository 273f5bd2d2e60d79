// The HA manager's forecast for a failure of some nodes, and its words.
import type {
  ComponentRow,
  ForecastCause,
  ForecastData,
  ForecastRestart,
  ForecastStranded,
  ForecastTarget,
  ImpactOnGuest,
  LossImpact,
} from '../api/answers';
import { list, n, t } from '../ui/words';

export type Restart = ForecastRestart;

export type Stranded = ForecastStranded;

/** A remaining node's memory after the failover, in bytes. */
export type Target = ForecastTarget;

export type Cause = ForecastCause;

/** Something whose failure can be simulated, also on one of its `nodes` only. */
export type Component = ComponentRow;

export type Outcome = ImpactOnGuest['outcome'];

export type Impact = LossImpact;

export type Forecast = ForecastData & Required<Pick<ForecastData, 'targets' | 'fencing' | 'causes'>>;

/** `storage:nas@node2` as "nas (node2)". */
const shortName = (id: string) => id.replace(/^\w+:/, '').replace(/@(.*)/, ' ($1)');

export function verdict({ lost, quorate, restarts, stranded, seconds, impact }: Forecast): string {
  const failed = impact?.components.map(shortName) ?? lost;
  const premise = n(failed.length, 'If {nodes} fails now,', 'If {nodes} fail now,', { nodes: list(failed) });
  if (!quorate) {
    return `${premise} ${t('the cluster loses quorum.')}`;
  }
  if (impact?.guests.length) {
    const moved = impact.guests.length - stranded.length;
    const moves = moved ? n(moved, '{n} guest moves to another node.', '{n} guests move to another node.') : '';
    return [premise, moves, stranded.length ? n(stranded.length, '{n} guest is out of service.', '{n} guests are out of service.') : '']
      .filter(Boolean)
      .join(' ');
  }
  const failover = restarts.length
    ? n(restarts.length, '{n} guest fails over within {seconds}\u00a0s.', '{n} guests fail over within {seconds}\u00a0s.', {
        seconds: Math.round(seconds),
      })
    : '';
  const down = stranded.length ? n(stranded.length, '{n} guest stays down.', '{n} guests stay down.') : '';
  return [premise, failover, down, failover || down ? '' : t('no running guest is affected.')].filter(Boolean).join(' ');
}

export function votes(forecast: Forecast): string {
  const count = n(forecast.votes, '{n} vote remains, and quorum needs {quorum}.', '{n} votes remain, and quorum needs {quorum}.', {
    quorum: forecast.quorum,
  });
  const effect = forecast.quorate
    ? t('The cluster stays quorate.')
    : t('No guest is started, and the remaining nodes hold their HA guests.');
  return [effect, count, forecast['witness-away'] ? t('The QDevice is not voting.') : ''].filter(Boolean).join(' ');
}

const STEPS = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600];
const INTERVALS_MAX = 6;

/** Round seconds from 0 to beyond that time. */
export function ticks(seconds: number): number[] {
  const step = STEPS.find(each => seconds < each * INTERVALS_MAX) ?? Math.ceil((seconds + 1) / INTERVALS_MAX);
  return Array.from({ length: Math.floor(seconds / step) + 2 }, (_, index) => index * step);
}
