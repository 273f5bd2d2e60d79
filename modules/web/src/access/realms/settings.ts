// A realm's settings as a form has them, and back.
import { flag, isOn, type Values } from '../../api/edit';
import { partsOf, written } from '../../guests/property';
import { isDirectory, syncOf, syncValues, type Settings } from './realms';

const DIRECTORY = [
  'server1',
  'server2',
  'port',
  'capath',
  'cert',
  'certkey',
  'base_dn',
  'bind_dn',
  'password',
  'user_attr',
  'filter',
  'user_classes',
  'group_dn',
  'group_filter',
  'group_classes',
  'group_name_attr',
];
const PROVIDER = ['issuer-url', 'client-id', 'client-key', 'username-claim', 'scopes', 'prompt', 'acr-values', 'audiences', 'groups-claim'];

/** The flags of each type, with the server's defaults. */
const DIRECTORY_FLAGS = { 'case-sensitive': true };
const PROVIDER_FLAGS = { autocreate: false, 'query-userinfo': true, 'groups-autocreate': false, 'groups-overwrite': false };

const ATTRIBUTES = ['email', 'firstname', 'lastname', 'comment'];

export function formOf(stored: Settings) {
  const text = (name: string) => String(stored[name] ?? '');
  const mapped = partsOf(text('sync_attributes'), '');
  return {
    texts: {
      ...Object.fromEntries(['comment', 'domain', ...DIRECTORY, ...PROVIDER].map(name => [name, text(name)])),
      mode: text('mode') || (text('secure') === '' ? 'ldap+starttls' : isOn(stored.secure) ? 'ldaps' : 'ldap'),
      // Without the option, the server trusts the first key of an untrusted certificate.
      verify: text('verify') && flag(isOn(stored.verify)),
    } as Values,
    flags: Object.fromEntries(
      Object.entries({ default: false, ...DIRECTORY_FLAGS, ...PROVIDER_FLAGS }).map(([name, absent]) => [name, isOn(stored[name], absent)]),
    ),
    requiresFactor: text('tfa') !== '',
    attributes: Object.fromEntries(ATTRIBUTES.map(name => [name, mapped.get(name) ?? ''])),
    sync: syncOf(stored),
  };
}

export type RealmForm = ReturnType<typeof formOf>;

/** The parameters that a realm of this type has. Parts of the stored values without a field are kept. */
export function valuesOf(type: string, form: RealmForm, stored: Settings): Values {
  const texts = (names: string[]) => Object.fromEntries(names.map(name => [name, form.texts[name]]));
  const flags = (names: object) => Object.fromEntries(Object.keys(names).map(name => [name, flag(form.flags[name])]));
  const merged = (name: string, parts: Values, fields?: Values) =>
    written(new Map([...partsOf(String(stored[name] ?? ''), 'scope'), ...Object.entries(parts)]), '', fields);
  const common = { comment: form.texts.comment, default: form.flags.default ? '1' : '' };
  if (type === 'openid') {
    return { ...common, ...texts(PROVIDER), ...flags(PROVIDER_FLAGS) };
  }
  const tfa = form.requiresFactor ? String(stored.tfa ?? 'type=oath') : '';
  if (!isDirectory(type)) {
    return { ...common, tfa };
  }
  return {
    ...common,
    tfa,
    ...texts([...DIRECTORY, 'mode', 'verify', ...(type === 'ad' ? ['domain'] : [])]),
    ...flags(DIRECTORY_FLAGS),
    sync_attributes: merged('sync_attributes', form.attributes, {
      email: 'sync_attributes',
      firstname: 'firstname',
      lastname: 'lastname',
      comment: 'description',
    }),
    'sync-defaults-options': merged('sync-defaults-options', syncValues(form.sync)),
  };
}
