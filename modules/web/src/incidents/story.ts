// The events after a node failure, with the duration of each phase.
import type { Task } from '../tasks/tasks';
import type { Shape } from '../ui/shapes';
import { grouped } from '../ui/grouped';
import { list, n, t } from '../ui/words';
import { after, proofWord, type Loss } from './losses';

/** A guest whose failover succeeded or was attempted. */
export interface Restart {
  vmid: string;
  node: string;
  /** Time after the failure; undefined = it did not start. */
  ms?: number;
  task: Task;
}

export interface Totem {
  token?: string | number;
  token_coefficient?: string | number;
}

export interface Phase {
  ms: number;
  what: string;
  detail: string;
}

export interface Happening {
  ms: number;
  what: string;
  detail?: string;
  shape: Shape;
  tone: 'ok' | 'warn' | 'bad' | 'off';
}

/** Starts that come later have other reasons. */
const WINDOW_MS = 15 * 60 * 1000;

/** Tasks are dated by whole seconds. */
const HALF_MS = 500;

/** corosync.conf(5) */
const TOKEN_MS = 3000;
const COEFFICIENT_MS = 650;

/** The token timeout plus the consensus timeout. */
const TOKENS_UNTIL_LOST = 2.2;

/** How long Corosync takes to detect a node failure. */
export const silenceMs = ({ token = TOKEN_MS, token_coefficient: coefficient = COEFFICIENT_MS }: Totem, nodes: number) =>
  (Number(token) + Math.max(0, nodes - 2) * Number(coefficient)) * TOKENS_UNTIL_LOST;

/** The time range of related tasks, in seconds since 1970; undefined = nothing was started. */
export function span({ at, proof, returned }: Loss): { since: number; until: number } | undefined {
  const proven = proof && at + proof.ms;
  return proven ? { since: Math.floor(proven / 1000), until: Math.ceil(Math.min(returned ?? Infinity, proven + WINDOW_MS) / 1000) } : undefined;
}

/**
 * The guests that HA started on other nodes, each with its successful start or else its last
 * attempt.
 */
export function restarts(loss: Loss, tasks: Task[]): Restart[] {
  const its = span(loss);
  const starts = tasks.filter(task => its && task.type === 'qmstart' && task.user === 'root@pam' && task.node !== loss.node && task.starttime >= its.since && task.starttime <= its.until);
  return [...grouped(starts.sort((a, b) => a.starttime - b.starttime), task => task.id)]
    .map(([vmid, own]) => {
      const good = own.find(task => task.endtime && /^(?:OK|WARNINGS)/.test(task.status ?? ''));
      const task = good ?? own[own.length - 1];
      const ms = good && Math.max(loss.proof?.ms ?? 0, (good.endtime ?? 0) * 1000 + HALF_MS - loss.at);
      return { vmid, node: task.node, ms, task };
    })
    .sort((a, b) => (a.ms ?? Infinity) - (b.ms ?? Infinity));
}

const lastMs = (started: Restart[]) => Math.max(...started.map(each => each.ms ?? 0));

/**
 * The phases of the failover. @param decided when HA chose the guests' new nodes, in seconds since
 * 1970
 */
export function phases(loss: Loss, started: Restart[], silence: number, decided?: number): Phase[] {
  const { proof, at } = loss;
  const told: Phase[] = [{ ms: silence, what: t('to detect'), detail: t('estimated from the Corosync timeouts') }];
  if (!proof) {
    return told;
  }
  told.push({ ms: proof.ms, what: t('to fence'), detail: t('by {proof}', { proof: proofWord(proof.kind) }) });
  const running = started.filter(each => each.ms !== undefined);
  if (running.length) {
    const end = lastMs(running);
    const chosen = decided === undefined ? undefined : Math.min(end, Math.max(proof.ms, decided * 1000 + HALF_MS - at));
    if (chosen !== undefined) {
      told.push({ ms: chosen - proof.ms, what: t('to schedule'), detail: t('selection of target nodes') });
    }
    told.push({ ms: end - (chosen ?? proof.ms), what: t('to start'), detail: n(running.length, '{n} guest', '{n} guests') });
  }
  return told;
}

function seen(loss: Loss): Happening[] {
  const names = (kind: string) => list([...new Set(loss.entries.filter(entry => entry.kind === kind).map(entry => entry.by))]);
  const told = loss.entries.filter((entry, index) => entry.kind !== 'membership-lost' || loss.entries.findIndex(each => each.kind === entry.kind) === index);
  return told.map(entry => {
    const ms = after(entry, loss.at);
    const detail = [entry.detail, t('reported by {nodes}', { nodes: entry.by })].filter(Boolean).join('; ');
    switch (entry.kind) {
      case 'membership-lost':
        return { ms: 0, what: t('{node} left the cluster membership', { node: loss.node }), detail: t('reported by {nodes}', { nodes: names(entry.kind) }), shape: 'warn', tone: 'bad' };
      case 'fence-agent-off':
        return { ms, what: t('Power-off command sent to the fence device'), detail, shape: 'dot', tone: 'off' };
      case 'read-back-off':
        return { ms, what: t('The fence device reports that the power is off'), detail, shape: 'dot', tone: 'off' };
      case 'fence-failed':
        return { ms, what: t('Power-off failed'), detail, shape: 'warn', tone: 'warn' };
      case 'lease-expired':
        return { ms, what: t('Lease expired: the node can no longer write'), detail, shape: 'dot', tone: 'off' };
      case 'operator-confirmed':
        return { ms, what: t('An administrator confirmed that the node is powered off'), detail, shape: 'dot', tone: 'off' };
      case 'power-on':
        return { ms, what: t('Node powered on again'), detail, shape: 'dot', tone: 'off' };
      case 'returned':
        return { ms, what: t('{node} rejoined the cluster', { node: loss.node }), shape: 'ok', tone: 'ok' };
      default:
        return { ms, what: entry.kind, detail, shape: 'dot', tone: 'off' };
    }
  });
}

/** The timeline. */
export function timeline(loss: Loss, started: Restart[]): Happening[] {
  const told = seen(loss);
  if (loss.proof) {
    told.push({ ms: loss.proof.ms, what: t('Fenced: its guests can fail over'), detail: t('by {proof}', { proof: proofWord(loss.proof.kind) }), shape: 'ok', tone: 'ok' });
  }
  const running = started.filter(each => each.ms !== undefined);
  if (running.length) {
    const places = [...grouped(running, each => each.node)].map(([node, own]) => t('{n} on {node}', { n: own.length, node }));
    told.push({ ms: lastMs(running), what: n(running.length, 'Its guest is running again', 'Its {n} guests are running again'), detail: list(places), shape: 'run', tone: 'ok' });
  }
  return told.sort((a, b) => a.ms - b.ms);
}

/** A one-sentence summary. */
export function summary(loss: Loss, started: Restart[], silence: number): string {
  const { node } = loss;
  const running = started.filter(each => each.ms !== undefined);
  if (running.length) {
    return n(running.length, '{node} stopped responding. Its guest failed over in about {seconds}\u00a0s.', '{node} stopped responding. Its {n} guests failed over in about {seconds}\u00a0s.', { node, seconds: Math.round((silence + lastMs(running)) / 1000) });
  }
  if (!loss.proof && loss.away) {
    return t('{node} has failed and is not fenced yet.', { node });
  }
  return t('{node} failed. No guests had to fail over.', { node });
}
