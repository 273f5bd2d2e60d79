// HA resources and rules from the API, and their descriptions.
import { list, t } from '../ui/words';

export interface HaResource {
  sid: string;
  state: string;
  max_restart?: number;
  max_relocate?: number;
  comment?: string;
}

export interface HaRule {
  rule: string;
  type: 'node-affinity' | 'resource-affinity';
  resources: string;
  nodes?: string;
  strict?: number;
  affinity?: 'positive' | 'negative';
  disable?: number;
  /** Why it has no effect. */
  problem?: string;
}

/** As the API returns it, without secrets. */
export interface FenceDevice {
  device: string;
  agent: string;
  ip?: string;
  username?: string;
  options: string;
  /** "node1", or "node1/3" on plug 3. */
  nodes: string[];
  problem?: string;
  /** Of its switches that are unverified, or failed their last check. */
  warnings?: string[];
}

/** HA states, translated; rare ones keep their API names. */
export function stateWord(state: string): string {
  switch (state) {
    case 'started':
      return t('started');
    case 'stopped':
      return t('stopped');
    case 'disabled':
      return t('disabled');
    case 'error':
      return t('error');
    case 'waiting':
      return t('waiting');
    case 'paused':
      return t('paused');
    case 'unknown':
      return t('unknown');
    default:
      return state;
  }
}

/** @param names of guests by their service ids */
export function sentence(rule: HaRule, names: Map<string, string>): string {
  const guests = list(rule.resources.split(',').map(sid => names.get(sid) ?? sid));
  if (rule.type === 'resource-affinity') {
    return rule.affinity === 'negative' ? t('anti-affinity: {guests}', { guests }) : t('affinity: {guests}', { guests });
  }
  // "node1:2": a higher number is better.
  const nodes = list((rule.nodes ?? '').split(',').map(node => node.split(':')[0]));
  return rule.strict ? t('restricted to {nodes}: {guests}', { nodes, guests }) : t('prefers {nodes}: {guests}', { nodes, guests });
}
