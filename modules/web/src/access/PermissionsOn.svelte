<script lang="ts">
  // The permissions on one object with those that are set above it, or without a path all permissions.
  import type { AclRow } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { call, may } from '../api/session.svelte';
  import { confirm, open } from '../frame/dialogs.svelte';
  import type { Column } from '../ui/columns';
  import TableSection from '../ui/TableSection.svelte';
  import { t, yesNo } from '../ui/words';
  import { REFRESH_SECONDS, saved } from './access';
  import EditPermission from './EditPermission.svelte';
  import { appliesTo, holderTypes, revocation } from './permissions';
  import { mayPermit } from './rights';

  /** `pool` is the one that the object is in. */
  const { path, pool }: { path?: string; pool?: string } = $props();

  const allowed = $derived(path ? mayPermit(path) : may('Permissions.Modify'));
  const acls = live<AclRow[]>(() => (allowed ? '/access/acl' : ''), REFRESH_SECONDS);
  const rows = $derived(
    (acls.data ?? [])
      .filter(acl => !path || appliesTo(acl, path) || (pool && appliesTo(acl, `/pool/${pool}`)))
      .sort((a, b) => a.path.localeCompare(b.path)),
  );

  const isOwn = (acl: AclRow) => !path || acl.path === path;

  const columns: Column<AclRow>[] = [
    { id: 'ugid', label: t('User, group or token'), text: acl => acl.ugid },
    { id: 'type', label: t('Type'), text: acl => holderTypes()[acl.type] },
    { id: 'role', label: t('Role'), text: acl => acl.roleid },
    { id: 'path', label: t('Path'), text: acl => (isOwn(acl) ? acl.path : t('inherited from {path}', { path: acl.path })) },
    { id: 'propagate', label: t('Propagate'), text: acl => yesNo(acl.propagate) },
  ];

  const remove = (acl: AclRow) =>
    confirm({
      title: t('Remove the role {role} of {holder} on {path}', { role: acl.roleid, holder: acl.ugid, path: acl.path }),
      text: t('The permission is revoked at once. Other roles on this path still apply; if there is none, the inherited ones do.'),
      action: t('Remove'),
      run: () => saved(call('PUT', '/access/acl', revocation(acl))),
    });

  const actions = (acl: AclRow) =>
    isOwn(acl)
      ? [
          { label: t('Edit…'), run: () => open(EditPermission, { acl }) },
          { label: t('Remove…'), danger: true, run: () => remove(acl) },
        ]
      : [];
</script>

{#snippet ugid(acl: AclRow)}<span class={{ name: isOwn(acl) }}>{acl.ugid}</span>{/snippet}

{#if allowed}
  <TableSection
    name="permissions"
    title={t('Permissions')}
    of={acls}
    {rows}
    key={acl => [acl.path, acl.type, acl.ugid, acl.roleid, acl.propagate].join(' ')}
    {columns}
    cells={{ ugid }}
    {actions}
    empty={t('No permissions that you can modify. root@pam has all privileges.')}
    buttons={[{ label: t('Add a permission'), run: () => open(EditPermission, { path }) }]}
  >
    {#if path && !rows.every(isOwn)}<p class="dim note">
        {t('A role on a more specific path replaces the inherited roles of the same user or group.')}
      </p>{/if}
  </TableSection>
{:else}
  <p class="empty">
    {t('Permission denied: you need the privilege {names} on {path}.', { names: 'Permissions.Modify', path: path ?? '/' })}
  </p>
{/if}

<style>
  .note {
    padding-block: var(--s-2);
  }
</style>
