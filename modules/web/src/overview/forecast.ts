// The HA manager's forecast for node failures.
import { n, t } from '../ui/words';

export interface Restart {
  sid: string;
  name?: string;
  from: string;
  to: string;
  'ordered-seconds': number;
  'runs-seconds': number;
  waits: { rule: string; after: string[] }[];
  refusals: string[];
  /** Of a guest that fails over to a replica; without minutes its age is unknown. */
  'replica-node'?: string;
  'replica-minutes'?: number;
  'newer-replicas'?: { 'replica-node': string; why: string }[];
}

export interface Stranded {
  sid: string;
  name?: string;
  from: string;
  ha: number;
  why: string;
}

export interface Forecast {
  lost: string[];
  votes: number;
  quorum: number;
  quorate: number;
  settled: number;
  seconds: number;
  restarts: Restart[];
  stranded: Stranded[];
  moves: { sid: string; name?: string; from: string; to: string }[];
}

/** In half a sentence. */
export function consequence(forecast: Pick<Forecast, 'quorate' | 'votes' | 'quorum' | 'settled' | 'seconds'> & { restarts: unknown[]; stranded: unknown[] }): { text: string; wrong: boolean } {
  const { votes, quorum } = forecast;
  if (!forecast.quorate) {
    return { text: t('no quorum: {votes} of {quorum} required votes remain, so no guest is started', { votes, quorum }), wrong: true };
  }
  const off = forecast.stranded.length;
  const again = forecast.restarts.length;
  const seconds = Math.round(forecast.seconds);
  const parts = [
    again && n(again, '{n} fails over within {seconds}\u00a0s', '{n} fail over within {seconds}\u00a0s', { seconds }),
    off && n(off, '{n} stays down', '{n} stay down'),
  ].filter(Boolean);
  return { text: parts.join(', ') || t('no guest is affected'), wrong: off > 0 || !forecast.settled };
}
