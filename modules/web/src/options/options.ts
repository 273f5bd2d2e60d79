// The editable datacenter options, with their descriptions and allowed values.
import type { Option } from '../ui/Field.svelte';
import { t } from '../ui/words';

/** As the API returns them: an option with several parts is an object. */
export type Options = Record<string, string | number | Record<string, string>>;

export interface Setting {
  /** The API's parameter. */
  key: string;
  /** Of an option that has several parts. */
  part?: string;
  label: string;
  hint?: string;
  placeholder?: string;
  choices?: Option[];
}

export const settings = (): Setting[] => [
  {
    key: 'ha',
    part: 'shutdown_policy',
    label: t('HA shutdown policy'),
    choices: [
      { value: '', label: t('conditional: freeze on reboot, fail over on shutdown') },
      { value: 'migrate', label: t('migrate: live-migrate guests first') },
      { value: 'failover', label: t('failover: restart guests on other nodes') },
      { value: 'freeze', label: t('freeze: wait for the node to return') },
    ],
  },
  { key: 'migration', part: 'network', label: t('Migration network'), placeholder: '10.0.2.0/24', hint: t('Default: the address of the target’s host name.') },
  { key: 'bwlimit', label: t('Bandwidth limits, KiB/s'), placeholder: 'migration=500000,clone=200000' },
  { key: 'max_workers', label: t('Max. workers per bulk action'), placeholder: '4' },
  { key: 'mac_prefix', label: t('MAC address prefix'), placeholder: 'BC:24:11' },
  { key: 'keyboard', label: t('Console keyboard layout'), placeholder: 'fr' },
  { key: 'email_from', label: t('Email sender address'), placeholder: 'root@example.org' },
  { key: 'http_proxy', label: t('HTTP proxy'), placeholder: 'http://10.0.0.1:3128' },
];

/** What is written; empty = the default. */
export function valueOf(options: Options, { key, part }: Setting): string {
  const value = options[key] ?? '';
  return typeof value === 'object' ? (value[part ?? ''] ?? '') : String(value);
}

/** The parameters that set it, with the option's other parts as they are. */
export function change(options: Options, { key, part }: Setting, value: string): Record<string, string> {
  const had = options[key];
  const parts = part ? Object.entries({ ...(typeof had === 'object' ? had : {}), [part]: value }).filter(([, text]) => text !== '') : [];
  const written = part ? parts.map(([name, text]) => `${name}=${text}`).join(',') : value;
  return written ? { [key]: written } : { delete: key };
}
