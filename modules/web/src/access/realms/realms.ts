// Authentication realms, and the options of their synchronization.
import { flag, isOn } from '../../api/edit';
import { partsOf } from '../../guests/property';
import type { Option } from '../../ui/Field.svelte';
import { t } from '../../ui/words';

/** The options of a realm or of a sync job. */
export type Settings = Record<string, string | number | undefined>;

export const realmType = (type: string) =>
  ({ pam: 'Linux PAM', pve: t('built-in authentication'), ldap: 'LDAP', ad: 'Active Directory', openid: 'OpenID Connect' })[type] ?? type;

export const isDirectory = (type: string) => type === 'ldap' || type === 'ad';

export const isBuiltIn = (type: string) => type === 'pam' || type === 'pve';

export const scopes = (): Option[] => [
  { value: 'both', label: t('Users and groups') },
  { value: 'users', label: t('Users') },
  { value: 'groups', label: t('Groups') },
];

export interface Sync {
  scope: string;
  enableNew: boolean;
  /** Of entry, acl and properties. */
  removed: string[];
}

/** The options that a sync of the realm has, unless a job overrides them. */
export function syncOf(realm: Settings, job: Settings = {}): Sync {
  const all: Settings = { ...Object.fromEntries(partsOf(String(realm['sync-defaults-options'] ?? ''), 'scope')), ...job };
  const older = [...(isOn(all.full) ? ['entry', 'properties'] : []), ...(isOn(all.purge) ? ['acl'] : [])];
  const removed = all['remove-vanished'] === undefined ? older : String(all['remove-vanished']).split(';');
  return { scope: String(all.scope ?? 'both'), enableNew: isOn(all['enable-new'], true), removed: removed.filter(each => each !== 'none') };
}

export const syncValues = ({ scope, enableNew, removed }: Sync) => ({
  scope,
  'enable-new': flag(enableNew),
  'remove-vanished': removed.toSorted().join(';') || 'none',
});
