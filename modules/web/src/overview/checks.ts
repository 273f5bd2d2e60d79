// The status of the HA components, one line each; nodes with the same status share a line.
import { t } from '../ui/words';
import type { HaRow } from './rows';

const CHECKS: [type: string, name: (node: string) => string][] = [
  ['quorum', () => t('Quorum')],
  ['master', () => t('HA master')],
  ['fencing', () => t('Fencing')],
  ['lrm', node => t('HA on {node}', { node })],
  ['watchdog', node => t('Watchdog of {node}', { node })],
];

/** "node1 (active, Fri Dec 18 10:42:07 2026)" */
function how(row: HaRow): string {
  if (row.type === 'watchdog') {
    // Why it is armed; the remaining seconds change constantly.
    return /^\S+ \(((?:armed|standby)[^,;]*)/.exec(row.status)?.[1] ?? row.status;
  }
  const own = row.status.startsWith(`${row.node} (`) ? row.status.slice(row.node.length + 2, -1) : row.status;
  const plain = own.replace(/, \w{3} \w{3} [ \d]\d [\d:]{8} \d{4}$/, '');
  return row.type === 'master' ? `${row.node}, ${plain}` : row.type === 'quorum' && row.quorate ? t('quorate') : plain;
}

export function checks(ha: HaRow[]): { what: string; how: string }[] {
  return CHECKS.flatMap(([type, name]) => {
    const rows = ha.filter(row => row.type === type);
    const same = rows.length > 1 && new Set(rows.map(how)).size === 1;
    return same ? [{ what: name(t('all nodes')), how: how(rows[0]) }] : rows.map(row => ({ what: name(row.node), how: how(row) }));
  });
}
