<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call, may } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import type { Role } from './access';

  const { roles, close }: { roles: Role[]; close: () => void } = $props();

  let name = $state('');
  let realm = $state('pve');
  let password = $state('');
  let comment = $state('');
  let role = $state('');

  async function add() {
    const userid = `${name}@${realm}`;
    await call('POST', '/access/users', { userid, ...(realm === 'pve' ? { password } : {}), ...(comment ? { comment } : {}) });
    if (role) {
      await call('PUT', '/access/acl', { path: '/', roles: role, users: userid });
    }
    lookAgain(/access/);
  }
</script>

<Dialog title={t('Add a user')} action={t('Add')} run={add} {close}>
  <div class="pair even">
    <Field name="userid" label={t('Name')} bind:value={name} />
    <Field name="realm" label={t('Realm')} bind:value={realm} options={[{ value: 'pve', label: t('built-in authentication (pve)') }, { value: 'pam', label: t('Linux PAM (pam)') }]} />
  </div>
  {#if realm === 'pve'}<Field name="password" label={t('Password')} type="password" bind:value={password} hint={t('At least 8 characters.')} />{/if}
  {#if may('Permissions.Modify')}<Field name="roles" label={t('Role on / (all paths)')} bind:value={role} options={[{ value: '', label: t('none') }, ...roles.map(each => ({ value: each.roleid, label: each.roleid }))]} />{/if}
  <Field name="comment" label={t('Comment')} bind:value={comment} />
</Dialog>
