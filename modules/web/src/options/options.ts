// The datacenter options: their labels, and how a form's values map to them.
import type { Answers } from '../api/answers';
import { edits, type Values } from '../api/edit';
import { partsOf, written, type Parts } from '../guests/property';
import type { FormField } from '../ui/FormDialog.svelte';
import { t } from '../ui/words';

/** As the API returns them: most options with several parts are objects. */
export type Options = Answers['GET /cluster/options'];

/** Options that are edited together. A field's name is the option, or OPTION.PART. */
export interface Group {
  title: string;
  fields: FormField[];
}

const limit = (part: string, label: string): FormField => ({ name: `bwlimit.${part}`, label, type: 'number', placeholder: t('unlimited') });

const network = () => ({
  placeholder: '10.0.2.0/24',
  format: { pattern: /^[\da-f.:]+\/\d{1,3}$/i, text: t('Enter a network with its prefix length, such as 10.0.2.0/24.') },
});

export const groups = (): Group[] => [
  {
    title: t('High availability'),
    fields: [
      {
        name: 'ha.shutdown_policy',
        label: t('Shutdown policy'),
        hint: t('What happens to HA guests when their node shuts down or reboots.'),
        options: [
          { value: '', label: t('conditional: freeze on reboot, fail over on shutdown') },
          { value: 'migrate', label: t('migrate: live-migrate guests first') },
          { value: 'failover', label: t('failover: restart guests on other nodes') },
          { value: 'freeze', label: t('freeze: wait for the node to return') },
        ],
      },
      {
        name: 'crs.ha',
        label: t('HA scheduling'),
        hint: t('How HA chooses a node for a guest.'),
        options: [
          { value: '', label: t('basic: by the number of guests') },
          { value: 'static', label: t('static: by configured CPUs and memory') },
          { value: 'dynamic', label: t('dynamic: by measured usage') },
        ],
      },
      {
        name: 'crs.ha-rebalance-on-start',
        label: t('Rebalance on start'),
        type: 'check',
        hint: t('A guest starts on the best node instead of its present one.'),
      },
      {
        name: 'crs.ha-auto-rebalance',
        label: t('Automatic rebalancing'),
        type: 'check',
        hint: t('HA migrates running guests to balance the nodes. Needs static or dynamic scheduling.'),
      },
    ],
  },
  {
    title: t('Migration and replication'),
    fields: [
      {
        name: 'migration.network',
        label: t('Migration network'),
        ...network(),
        hint: t('Default: the address of the target’s host name.'),
      },
      {
        name: 'migration.type',
        label: t('Migration type'),
        options: [
          { value: '', label: t('secure: encrypted') },
          { value: 'insecure', label: t('insecure: memory is sent unencrypted') },
        ],
      },
      { name: 'replication.network', label: t('Replication network'), ...network() },
    ],
  },
  {
    title: t('Bandwidth limits, KiB/s'),
    fields: [
      limit('default', t('Default limit')),
      limit('migration', t('Migration')),
      limit('clone', t('Cloning')),
      limit('move', t('Disk move')),
      limit('restore', t('Backup restore')),
    ],
  },
  {
    title: t('Guests'),
    fields: [
      { name: 'next-id.lower', label: t('Next free VMID: lower limit'), type: 'number', placeholder: '100' },
      { name: 'next-id.upper', label: t('Next free VMID: upper limit'), type: 'number' },
      {
        name: 'max_workers',
        label: t('Max. workers per bulk action'),
        type: 'number',
        hint: t('How many guests are processed in parallel.'),
      },
      {
        name: 'user-tag-access.user-allow',
        label: t('Tags that users may set'),
        options: [
          { value: '', label: t('free: any tag') },
          { value: 'existing', label: t('existing: listed tags, and those in use') },
          { value: 'list', label: t('list: listed tags') },
          { value: 'none', label: t('none: no tags') },
        ],
      },
      { name: 'user-tag-access.user-allow-list', label: t('Listed tags'), placeholder: 'web;test' },
      { name: 'registered-tags', label: t('Registered tags'), hint: t('Adding or removing them needs Sys.Modify on /.') },
    ],
  },
  {
    title: t('Mail, proxy and login'),
    fields: [
      { name: 'email_from', label: t('Email sender address'), placeholder: 'root@example.org' },
      { name: 'http_proxy', label: t('HTTP proxy'), placeholder: 'http://10.0.0.1:3128', hint: t('For downloads, Gotify and webhooks.') },
      {
        name: 'webauthn.id',
        label: t('WebAuthn domain'),
        placeholder: 'example.org',
        format: { pattern: /^[\w.-]+$/, text: t('Enter a domain, such as example.org.') },
        hint: t('Security keys work on every node in this domain. After a change, the registered keys no longer work.'),
      },
    ],
  },
  { title: t('Notes'), fields: [{ name: 'description', label: t('Notes'), type: 'area', hint: t('Markdown is supported.') }] },
];

/** Stored for other software; see "Options without effect" in the reference of the configuration files. */
export const WITHOUT_EFFECT = [
  'consent-text',
  'console',
  'fencing',
  'keyboard',
  'language',
  'mac_prefix',
  'migration_unsecure',
  'notify',
  'tag-style',
  'u2f',
];

/** The part that an option's text may give without its name. */
const FIRST: Record<string, string> = {
  bwlimit: 'default',
  crs: 'ha',
  ha: 'shutdown_policy',
  migration: 'type',
  replication: 'type',
  'next-id': 'lower',
  'user-tag-access': 'user-allow',
  webauthn: 'rp',
};

/** The stored values that mean the same as none. */
const DEFAULTS: Values = {
  'ha.shutdown_policy': 'conditional',
  'crs.ha': 'basic',
  'migration.type': 'secure',
  'user-tag-access.user-allow': 'free',
};

function parts(options: Options, key: string): Parts {
  const value = options[key] ?? '';
  return typeof value === 'object'
    ? new Map(Object.entries(value).map(([name, part]) => [name, String(part)]))
    : partsOf(String(value), FIRST[key] ?? '');
}

/** An option as it is written in the file. */
export const textOf = (options: Options, key: string) =>
  typeof options[key] === 'object' ? written(parts(options, key), '') : String(options[key] ?? '');

/** @param name of a field @returns empty for the default */
export function valueOf(options: Options, name: string): string {
  const [key, part] = name.split('.');
  const value = part ? String(parts(options, key).get(part) ?? '') : textOf(options, key);
  return value === DEFAULTS[name] ? '' : value;
}

/** The parameters for the changed fields; the other parts of their options stay as they are. */
export function changes(options: Options, before: Values, values: Values): Values {
  const now: Options = { ...options };
  const keys = Object.keys(values)
    .filter(name => values[name] !== before[name])
    .map(name => {
      const [key, part] = name.split('.');
      now[key] = part ? written(parts(now, key).set(part, values[name]), '', { [part]: name }) : values[name];
      return key;
    });
  const texts = (of: Options) => Object.fromEntries(keys.map(key => [key, textOf(of, key)]));
  return edits(texts(options), texts(now));
}
