// The states in /cluster/ha/status/current, and whether they can be believed.
import type { HaArmingRow, HaDaemonRow, HaDownRow, HaLine, HaProbeRow, HaQuorumRow, HaServiceRow } from '../api/answers';
import { t } from '../ui/words';

export type StatusRow = HaLine & Partial<HaQuorumRow & HaDaemonRow & HaArmingRow & HaServiceRow & HaDownRow & HaProbeRow>;

export const rowOf = (rows: StatusRow[] | undefined, type: string, sid?: string) => rows?.find(row => row.type === type && row.sid === sid);

/** Why the resources' states are only the last known ones; empty if they are current. */
export function doubt(rows: StatusRow[], stale: boolean, quorate?: boolean): string {
  if (quorate === false || rowOf(rows, 'quorum')?.quorate === 0) {
    return t('This node has no quorum. Nodes without quorum hold their HA guests.');
  }
  if (stale) {
    return t('The HA status cannot be refreshed.');
  }
  const master = rowOf(rows, 'master');
  return master && ['unresponsive', 'offline'].includes(master['daemon-state'] ?? '')
    ? t('The HA manager on {node} is not responding.', { node: master.node })
    : '';
}

/** A state that this console does not know keeps its name. */
export function stateWord(state: string): string {
  const words: Record<string, string> = {
    started: t('started'),
    enabled: t('started'),
    stopped: t('stopped'),
    disabled: t('disabled'),
    ignored: t('ignored'),
    ignore: t('ignored'),
    error: t('error'),
    waiting: t('waiting'),
    paused: t('paused'),
    held: t('held'),
    unknown: t('unknown'),
    queued: t('queued'),
    starting: t('starting'),
    request_start: t('starting'),
    request_start_balance: t('starting'),
    stopping: t('stopping'),
    request_stop: t('stopping'),
    migrate: t('migrating'),
    relocate: t('relocating'),
    fence: t('waiting for fencing'),
    recovery: t('in recovery'),
    freeze: t('frozen'),
    deleting: t('being removed'),
    'not found': t('guest not found'),
    'clearing error flag': t('clearing the error'),
  };
  return words[state] ?? state;
}

export function daemonWord(state = 'unknown'): string {
  const words: Record<string, string> = {
    active: t('active'),
    idle: t('idle'),
    offline: t('offline'),
    unresponsive: t('not responding'),
    'time-drift': t('clock skew'),
    maintenance: t('maintenance mode'),
    wait_for_agent_lock: t('waiting for its HA lock'),
    lost_agent_lock: t('HA lock lost'),
  };
  return words[state] ?? stateWord(state);
}

export function probeWord(state: string): string {
  const words: Record<string, string> = {
    healthy: t('healthy'),
    grace: t('in its grace period'),
    suspect: t('failing'),
    braked: t('failing, recovery suspended'),
    restart: t('failing, restart requested'),
    relocate: t('failing, relocation requested'),
  };
  return words[state] ?? stateWord(state);
}

export const requestedStates = () => [
  { value: 'started', label: t('started') },
  { value: 'stopped', label: t('stopped') },
  { value: 'ignored', label: t('ignored: not managed by HA') },
  { value: 'disabled', label: t('disabled: stopped, clears the error state') },
];

/** Whether HA shuts a running guest down in this requested state. */
export const stops = (state?: string) => state === 'stopped' || state === 'disabled';
