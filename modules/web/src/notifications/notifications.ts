// Notification targets and matchers in the API.
import type { NotificationEntry, NotificationTarget } from '../api/answers';
import { edits, filled, flag, type Values } from '../api/edit';
import { lookAgain } from '../api/live.svelte';
import { call, mayOn } from '../api/session.svelte';
import { confirm } from '../frame/dialogs.svelte';
import { attempt } from '../frame/messages.svelte';
import type { Choice } from '../ui/choice';
import { t } from '../ui/words';

export type Entry = Pick<NotificationEntry, 'name' | 'origin' | 'comment' | 'disable' | 'digest'>;
export type Target = NotificationEntry & NotificationTarget;
export type Matcher = NotificationEntry;

const ACL = '/mapping/notifications';

/** Of a target's name in its matcher's, which leaves room for a suffix. */
const STEM_MAX = 20;

export const mayModify = () => mayOn(ACL, 'Mapping.Modify');
export const mayModifyTargets = () =>
  mayModify() && (mayOn('/', 'Sys.AccessNetwork') || (mayOn('/', 'Sys.Audit') && mayOn('/', 'Sys.Modify')));

export const TYPES: Record<string, string> = { smtp: 'SMTP', sendmail: 'Sendmail', gotify: 'Gotify', webhook: 'Webhook' };

export const MATCHERS = '/cluster/notifications/matchers';
export const endpoints = (type: string) => `/cluster/notifications/endpoints/${type}`;

export const severities = (): Record<string, string> => ({
  info: t('Info'),
  notice: t('Notice'),
  warning: t('Warning'),
  error: t('Error'),
  unknown: t('Unknown'),
});

export const fieldLabel = (field: string) =>
  ({ type: t('Event type'), hostname: t('Node'), 'job-id': t('Job ID'), check: t('Health check'), vmid: 'VMID', storage: t('Storage') })[
    field
  ] ?? field;

const one = (base: string, entry: Entry) => `${base}/${encodeURIComponent(entry.name)}`;
const refreshed = (request: Promise<unknown>) => request.then(() => lookAgain(/notifications/));

/** Creates an entry, or sends what was changed. @param before the form's values when it opened */
export function store(base: string, stored: Entry | undefined, before: Values, values: Values) {
  return refreshed(
    stored ? call('PUT', one(base, stored), { ...edits(before, values), digest: stored.digest ?? '' }) : call('POST', base, filled(values)),
  );
}

/** A row's menu. @param edit is given the entry as it is stored now; absent if the user may only remove it */
export function entryActions<T extends Entry>(base: string, entry: T, effect: string, edit?: (stored: T) => void): Choice[] {
  const { name } = entry;
  const failed = t('Could not change {name}', { name });
  const own = entry.origin === 'user-created';
  const remove = () =>
    confirm({
      title: own ? t('Remove {name}', { name }) : t('Reset {name} to its defaults', { name }),
      text: own ? effect : t('Your changes to this built-in entry are lost.'),
      action: own ? t('Remove') : t('Reset to defaults'),
      run: () => refreshed(call('DELETE', one(base, entry))),
    });
  const setDisabled = (disable: boolean) => refreshed(call('PUT', one(base, entry), { disable: flag(disable) }));
  const disable = () =>
    confirm({
      title: t('Disable {name}', { name }),
      text: t('No notifications are sent through it until you enable it again.'),
      action: t('Disable'),
      run: () => setDisabled(true),
    });
  const offered: [boolean, Choice][] = [
    [Boolean(edit), { label: t('Edit…'), run: () => attempt(failed, async () => edit?.(await call<T>('GET', one(base, entry)))) }],
    [
      Boolean(edit),
      entry.disable ? { label: t('Enable'), run: () => attempt(failed, () => setDisabled(false)) } : { label: t('Disable…'), run: disable },
    ],
    [mayModify() && entry.origin !== 'builtin', { label: own ? t('Remove…') : t('Reset to defaults…'), danger: true, run: remove }],
  ];
  return offered.flatMap(([allowed, choice]) => (allowed ? [choice] : []));
}

/** Adds a matcher that sends all warnings and errors to a target. */
export async function sendAlertsTo(target: string) {
  const entries = await Promise.all([call<Entry[]>('GET', MATCHERS), call<Entry[]>('GET', '/cluster/notifications/targets')]);
  const taken = entries.flat().map(entry => entry.name);
  const stem = `${target.slice(0, STEM_MAX)}-alerts`;
  let name = stem;
  for (let number = 2; taken.includes(name); number++) {
    name = `${stem}-${number}`;
  }
  await refreshed(call('POST', MATCHERS, { name, target, 'match-severity': 'warning,error' }));
}
