<script lang="ts">
  import type { RealmRow } from '../../api/answers';
  import { live } from '../../api/live.svelte';
  import { call, mayOn } from '../../api/session.svelte';
  import { confirm, open } from '../../frame/dialogs.svelte';
  import { attempt } from '../../frame/messages.svelte';
  import type { Choice } from '../../ui/choice';
  import type { Column } from '../../ui/columns';
  import TableSection from '../../ui/TableSection.svelte';
  import { t, yesNo } from '../../ui/words';
  import { REFRESH_SECONDS, saved } from '../access';
  import { maySync } from '../rights';
  import EditRealm from './EditRealm.svelte';
  import { isBuiltIn, isDirectory, realmType } from './realms';
  import { settingsOf } from './stored';
  import SyncJobs from './SyncJobs.svelte';
  import SyncRealm from './SyncRealm.svelte';

  const realms = live<RealmRow[]>(() => '/access/domains', REFRESH_SECONDS);
  const allocates = $derived(mayOn('/access/realm', 'Realm.Allocate'));

  const columns: Column<RealmRow>[] = [
    { id: 'realm', label: t('Realm'), text: row => row.realm },
    { id: 'type', label: t('Type'), text: row => realmType(row.type) },
    { id: 'default', label: t('Default realm'), text: row => yesNo(row.default) },
    { id: 'comment', label: t('Comment'), text: row => row.comment ?? '' },
  ];

  const withSettings = (dialog: typeof SyncRealm, realm: string) =>
    attempt(t('Could not read the realm {realm}', { realm }), async () => open(dialog, { realm, stored: await settingsOf(realm) }));

  const remove = (realm: string) =>
    confirm({
      title: t('Remove the realm {realm}', { realm }),
      text: t('Its settings, its stored secret and the permissions on it are deleted. Only a realm without users can be removed.'),
      action: t('Remove'),
      run: () => saved(call('DELETE', `/access/domains/${encodeURIComponent(realm)}`)),
    });

  const actions = ({ realm, type }: RealmRow): Choice[] =>
    [
      allocates && { label: t('Edit…'), run: () => withSettings(EditRealm, realm) },
      isDirectory(type) && maySync(realm) && { label: t('Sync…'), run: () => withSettings(SyncRealm, realm) },
      allocates && !isBuiltIn(type) && { label: t('Remove…'), danger: true, run: () => remove(realm) },
    ].filter(choice => choice !== false);
</script>

{#snippet realm(row: RealmRow)}<span class="name">{row.realm}</span>{/snippet}

<TableSection
  name="realms"
  title={t('Realms')}
  of={realms}
  rows={realms.data}
  key={row => row.realm}
  {columns}
  cells={{ realm }}
  {actions}
  empty={t('No realms.')}
  buttons={allocates ? [{ label: t('Add a realm'), run: () => open(EditRealm, {}) }] : []}
/>
{#if mayOn('/', 'Sys.Audit')}<SyncJobs realms={(realms.data ?? []).filter(each => isDirectory(each.type)).map(each => each.realm)} />{/if}
