<script lang="ts">
  import type { RoleRow } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import { confirm, open } from '../frame/dialogs.svelte';
  import type { Choice } from '../ui/choice';
  import type { Column } from '../ui/columns';
  import TableSection from '../ui/TableSection.svelte';
  import { t, yesNo } from '../ui/words';
  import { namesIn, REFRESH_SECONDS, saved } from './access';
  import EditRole from './EditRole.svelte';

  const roles = live<RoleRow[]>(() => '/access/roles', REFRESH_SECONDS);
  const modifies = $derived(mayOn('/access', 'Sys.Modify'));
  const rows = $derived((roles.data ?? []).toSorted((a, b) => (a.special ?? 0) - (b.special ?? 0)));
  /** The built-in role Administrator has them all. */
  const privileges = $derived([...new Set(rows.flatMap(role => namesIn(role.privs)))].sort());

  const columns: Column<RoleRow>[] = [
    { id: 'roleid', label: t('Role'), text: role => role.roleid },
    { id: 'special', label: t('Built-in'), text: role => yesNo(role.special) },
    { id: 'privs', label: t('Privileges'), text: role => namesIn(role.privs).join(', ') || t('no privileges') },
  ];

  const remove = ({ roleid }: RoleRow) =>
    confirm({
      title: t('Remove the role {role}', { role: roleid }),
      text: t('The role is deleted, and so is every permission that grants it.'),
      action: t('Remove'),
      run: () => saved(call('DELETE', `/access/roles/${encodeURIComponent(roleid)}`)),
    });

  const actions = (role: RoleRow): Choice[] =>
    [
      !role.special && { label: t('Edit…'), run: () => open(EditRole, { privileges, roleid: role.roleid, privs: role.privs }) },
      { label: t('Copy…'), run: () => open(EditRole, { privileges, privs: role.privs }) },
      !role.special && { label: t('Remove…'), danger: true, run: () => remove(role) },
    ].filter(choice => choice !== false);
</script>

{#snippet roleid(role: RoleRow)}<span class="name">{role.roleid}</span>{/snippet}

<TableSection
  name="roles"
  title={t('Roles')}
  of={roles}
  {rows}
  key={role => role.roleid}
  {columns}
  cells={{ roleid }}
  actions={modifies ? actions : undefined}
  empty={t('No roles.')}
  buttons={modifies && rows.length > 0 ? [{ label: t('Add a role'), run: () => open(EditRole, { privileges }) }] : []}
/>

<style>
  /* The long lists of privileges would leave it no room. */
  .name {
    display: inline-block;
    min-inline-size: 19ch;
  }
</style>
