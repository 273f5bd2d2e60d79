<script lang="ts">
  // Grants a role on a path, or changes the role or propagation of a permission.
  import type { AclRow, GroupRow, RealmRow, ResourcePool, RoleRow, UserRow } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import type { Resource } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import Check from '../ui/Check.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { named, namesIn, REFRESH_SECONDS, saved } from './access';
  import { required } from './form';
  import { grant, holderTypes, knownPaths, revocation } from './permissions';
  import { mayPermit } from './rights';
  import { needed } from '../ui/choices.svelte';

  const {
    path: object,
    acl,
    holder,
    close,
  }: { holder?: Pick<AclRow, 'type' | 'ugid'>; path?: string; acl?: AclRow; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  const form = $state<AclRow>({ path: object ?? '/', type: 'user', ugid: '', roleid: 'PVEAuditor', propagate: 1, ...holder, ...acl });
  const asksPath = $derived(!acl && !object);

  const roles = needed(live<RoleRow[]>(() => '/access/roles', REFRESH_SECONDS));
  const users = needed(live<UserRow[]>(() => (acl ? '' : '/access/users?full=1'), REFRESH_SECONDS));
  const groups = needed(live<GroupRow[]>(() => (acl ? '' : '/access/groups'), REFRESH_SECONDS));
  const resources = live<Resource[]>(() => (asksPath ? '/cluster/resources' : ''), 3);
  const pools = live<ResourcePool[]>(() => (asksPath ? '/pools' : ''), REFRESH_SECONDS);
  const realms = live<RealmRow[]>(() => (asksPath ? '/access/domains' : ''), REFRESH_SECONDS);

  const holders = $derived({
    user: (users.data ?? []).map(user => user.userid),
    group: (groups.data ?? []).map(group => group.groupid),
    token: (users.data ?? []).flatMap(user => (user.tokens ?? []).map(token => `${user.userid}!${token.tokenid}`)),
  });
  const paths = $derived(
    knownPaths(
      resources.data,
      (pools.data ?? []).map(pool => pool.poolid),
      holders.group,
      (realms.data ?? []).map(each => each.realm),
    ).filter(mayPermit),
  );

  /** Without Permissions.Modify, users pass on only what they hold. */
  const mayGrant = ({ privs }: RoleRow) =>
    asksPath ||
    mayOn(form.path, 'Permissions.Modify') ||
    (Boolean(privs) && namesIn(privs).every(privilege => mayOn(form.path, privilege)));
  const offered = $derived((roles.data ?? []).filter(each => each.roleid === acl?.roleid || mayGrant(each)));
  const role = $derived(offered.find(each => each.roleid === form.roleid) ?? offered.at(0));

  async function save() {
    const wanted = { ...form, ugid: required('users', form.ugid), roleid: role?.roleid ?? form.roleid };
    // The new role comes first, so that a refusal leaves the old one.
    await saved(call('PUT', '/access/acl', grant(wanted)));
    if (acl && acl.roleid !== wanted.roleid) {
      await saved(call('PUT', '/access/acl', revocation(acl)));
    }
  }
</script>

<Dialog
  title={acl
    ? t('Edit the permission of {holder} on {path}', { holder: acl.ugid, path: acl.path })
    : object
      ? t('Add a permission on {path}', { path: object })
      : t('Add a permission')}
  action={acl ? t('Save') : t('Add')}
  run={save}
  {close}
>
  {#if asksPath}<Field
      name="path"
      label={t('Path')}
      bind:value={form.path}
      known={paths}
      hint={t('/ covers everything, /vms/100 one guest, /storage/NAME one storage.')}
    />{/if}
  {#if !acl}
    <div class="pair even">
      <Field
        name="type"
        label={t('Grant to')}
        bind:value={() => form.type, type => Object.assign(form, { type, ugid: '' })}
        options={Object.entries(holderTypes()).map(([value, label]) => ({ value, label }))}
      />
      <Field
        name="users"
        also={['groups', 'tokens']}
        label={holderTypes()[form.type]}
        bind:value={form.ugid}
        known={holders[form.type]}
        placeholder={{ user: 'anna@pve', group: 'admins', token: 'anna@pve!ci' }[form.type]}
      />
    </div>
  {/if}
  <Awaited of={roles} rows={1} />
  <Field
    name="roles"
    label={t('Role')}
    bind:value={() => role?.roleid ?? '', roleid => (form.roleid = roleid)}
    options={named(offered.map(each => each.roleid))}
    hint={role && (namesIn(role.privs).join(', ') || t('no privileges'))}
  />
  <Check
    name="propagate"
    label={t('Propagate')}
    bind:checked={() => form.propagate === 1, on => (form.propagate = on ? 1 : 0)}
    hint={t('The role also applies to all paths below.')}
  />
</Dialog>
