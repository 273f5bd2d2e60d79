<script lang="ts">
  import type { GroupRow } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import { confirm, open } from '../frame/dialogs.svelte';
  import type { Column } from '../ui/columns';
  import TableSection from '../ui/TableSection.svelte';
  import { t } from '../ui/words';
  import { namesIn, REFRESH_SECONDS, saved } from './access';
  import EditGroup from './EditGroup.svelte';

  const groups = live<GroupRow[]>(() => '/access/groups', REFRESH_SECONDS);
  const allocates = $derived(mayOn('/access/groups', 'Group.Allocate'));

  const columns: Column<GroupRow>[] = [
    { id: 'groupid', label: t('Group'), text: group => group.groupid },
    { id: 'users', label: t('Members'), text: group => namesIn(group.users).join(', ') || t('no members') },
    { id: 'comment', label: t('Comment'), text: group => group.comment ?? '' },
  ];

  const remove = ({ groupid, users }: GroupRow) =>
    confirm({
      title: t('Remove the group {group}', { group: groupid }),
      text: t('The group and its permissions are deleted. Its members keep their accounts, but lose the roles granted to the group.'),
      lines: namesIn(users),
      action: t('Remove'),
      run: () => saved(call('DELETE', `/access/groups/${encodeURIComponent(groupid)}`)),
    });

  const actions = (group: GroupRow) => [
    { label: t('Edit…'), run: () => open(EditGroup, { group }) },
    { label: t('Remove…'), danger: true, run: () => remove(group) },
  ];
</script>

{#snippet groupid(group: GroupRow)}<span class="name">{group.groupid}</span>{/snippet}

<TableSection
  name="groups"
  title={t('Groups')}
  of={groups}
  rows={groups.data}
  key={group => group.groupid}
  {columns}
  cells={{ groupid }}
  actions={allocates ? actions : undefined}
  empty={t('No groups. Use a group to grant roles to several users at once.')}
  buttons={allocates ? [{ label: t('Add a group'), run: () => open(EditGroup, {}) }] : []}
/>
