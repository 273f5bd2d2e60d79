<script lang="ts">
  // Adds or edits a user.
  import type { GroupRow, RealmRow, RoleRow, UserRow } from '../api/answers';
  import { filled, flag } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Check from '../ui/Check.svelte';
  import Checks from '../ui/Checks.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { changeUser, named, REFRESH_SECONDS, saved } from './access';
  import { dayOf, endOf } from './expiry';
  import { changed, required, requireSame } from './form';
  import { realmType } from './realms/realms';
  import { groupsOf, isSelf, mayAllocateIn, mayAssign } from './rights';
  import { needed } from '../ui/choices.svelte';

  const { user: given, close }: { user?: UserRow; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  const user = given;
  const grants = !user && mayOn('/', 'Permissions.Modify');
  const realms = needed(live<RealmRow[]>(() => (user ? '' : '/access/domains'), REFRESH_SECONDS));
  const roles = live<RoleRow[]>(() => (grants ? '/access/roles' : ''), REFRESH_SECONDS);
  const groups = live<GroupRow[]>(() => '/access/groups', REFRESH_SECONDS);

  const details = $state({
    firstname: user?.firstname ?? '',
    lastname: user?.lastname ?? '',
    email: user?.email ?? '',
    comment: user?.comment ?? '',
  });
  let name = $state('');
  let chosenRealm = $state('pve');
  let password = $state('');
  let repeated = $state('');
  let day = $state(dayOf(user?.expire));
  let enabled = $state(user?.enable !== 0);
  let memberships = $state(user ? groupsOf(user) : []);
  let role = $state('');
  /** Set when the user exists but the role was refused, so that a second attempt only grants it. */
  let created = $state('');

  const offered = $derived((realms.data ?? []).filter(each => mayAllocateIn(each.realm)));
  const realm = $derived((offered.find(each => each.realm === chosenRealm) ?? offered[0])?.realm ?? chosenRealm);
  const typedRealm = $derived(realms.data?.find(each => name.trim().endsWith(`@${each.realm}`))?.realm);
  const bareName = $derived(typedRealm === realm ? name.slice(0, name.lastIndexOf('@')) : name);
  const assignable = $derived((groups.data ?? []).map(group => group.groupid).filter(mayAssign));

  const values = () => ({ ...details, expire: endOf(day), enable: flag(enabled), groups: memberships.toSorted().join(',') });
  const before = values();

  async function add() {
    if (!created) {
      const userid = `${required('userid', bareName)}@${realm}`;
      if (realm === 'pve') {
        requireSame(password, repeated);
      }
      await saved(call('POST', '/access/users', filled({ userid, ...values(), password: realm === 'pve' ? password : '' })));
      created = userid;
    }
    if (role) {
      await saved(call('PUT', '/access/acl', { path: '/', roles: role, users: created }));
    }
  }
</script>

<Dialog
  title={user ? t('Edit the user {user}', { user: user.userid }) : t('Add a user')}
  action={user ? t('Save') : t('Add')}
  run={user ? () => changeUser(user.userid, changed(before, values())) : add}
  {close}
>
  {#if created}
    <p>{t('The user {user} has been created.', { user: created })}</p>
  {:else}
    {#if !user}
      <div class="pair even">
        <Field
          name="userid"
          label={t('User name')}
          bind:value={name}
          warning={typedRealm && typedRealm !== realm
            ? t('This creates {user}. Did you mean the realm {realm}?', { user: `${name.trim()}@${realm}`, realm: typedRealm })
            : undefined}
        />
        <Field
          name="realm"
          label={t('Realm')}
          bind:value={() => realm, value => (chosenRealm = value)}
          options={offered.map(each => ({ value: each.realm, label: `${each.realm} (${realmType(each.type)})` }))}
          hint={realm === 'pam' ? t('The user also needs a Linux account on the nodes.') : undefined}
        />
      </div>
      {#if realms.error}<Awaited of={realms} />{/if}
      {#if realm === 'pve'}
        <div class="pair even">
          <Field name="password" label={t('Password')} type="password" bind:value={password} hint={t('At least 8 characters.')} />
          <Field name="repeated" label={t('Confirm password')} type="password" bind:value={repeated} />
        </div>
      {/if}
    {/if}
    <div class="pair even">
      <Field name="firstname" label={t('First name')} bind:value={details.firstname} />
      <Field name="lastname" label={t('Last name')} bind:value={details.lastname} />
    </div>
    <div class="pair even">
      <Field name="email" label={t('Email')} bind:value={details.email} />
      <Field name="expire" label={t('Expires')} type="date" bind:value={day} hint={t('At the end of this day. Empty: never.')} />
    </div>
    {#if groups.error}<Awaited of={groups} />{/if}
    {#if assignable.length}<Checks name="groups" label={t('Groups')} options={named(assignable)} bind:values={memberships} />{/if}
    <Field name="comment" label={t('Comment')} bind:value={details.comment} />
    {#if !user || !isSelf(user.userid)}<Check
        name="enable"
        label={t('Account enabled')}
        bind:checked={enabled}
        hint={t('A disabled user can neither log in nor use API tokens.')}
      />{/if}
  {/if}
  {#if grants}<Field
      name="roles"
      label={t('Role on / (all paths)')}
      bind:value={role}
      options={[{ value: '', label: t('none') }, ...named((roles.data ?? []).map(each => each.roleid))]}
    />{/if}
</Dialog>
