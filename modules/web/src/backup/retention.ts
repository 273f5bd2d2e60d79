// Retention rules: "keep-daily=7,keep-weekly=4".
import { list, n, t } from '../ui/words';

export const KEEP_ALL = 'keep-all=1';

/** In the order in which they are applied. */
export const rules = () => [
  { key: 'keep-last', label: t('Keep last'), text: (count: number) => n(count, 'last 1', 'last {n}') },
  { key: 'keep-hourly', label: t('Keep hourly'), text: (count: number) => n(count, '1 hourly', '{n} hourly') },
  { key: 'keep-daily', label: t('Keep daily'), text: (count: number) => n(count, '1 daily', '{n} daily') },
  { key: 'keep-weekly', label: t('Keep weekly'), text: (count: number) => n(count, '1 weekly', '{n} weekly') },
  { key: 'keep-monthly', label: t('Keep monthly'), text: (count: number) => n(count, '1 monthly', '{n} monthly') },
  { key: 'keep-yearly', label: t('Keep yearly'), text: (count: number) => n(count, '1 yearly', '{n} yearly') },
];

/** In words. Without a count above 0, everything is kept. */
export function retentionText(retention: string): string {
  const counts = new Map(retention.split(',').map(part => [part.split('=')[0].trim(), Number(part.split('=')[1])]));
  return list(rules().flatMap(({ key, text }) => (counts.get(key) ? [text(counts.get(key) ?? 0)] : []))) || t('keep all');
}
