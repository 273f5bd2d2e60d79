<script lang="ts">
  import { call, isRoot } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { requireSame } from './form';
  import OwnPassword from './OwnPassword.svelte';
  import { hasPassword, realmOf } from './rights';

  const { userid, close }: { userid: string; close: () => void } = $props();

  let password = $state('');
  let repeated = $state('');
  let own = $state('');

  async function save() {
    requireSame(password, repeated);
    await call('PUT', '/access/password', { userid, password, ...(isRoot() ? {} : { 'confirmation-password': own }) });
  }
</script>

<Dialog title={t('Password of {user}', { user: userid })} action={hasPassword(userid) ? t('Save') : undefined} run={save} {close}>
  {#if hasPassword(userid)}
    <OwnPassword name="confirmation-password" bind:value={own} />
    <Field name="password" label={t('New password')} type="password" bind:value={password} hint={t('At least 8 characters.')} />
    <Field name="repeated" label={t('Confirm password')} type="password" bind:value={repeated} />
  {:else if realmOf(userid) === 'pam'}
    <p>{t('This is a Linux account: change its password with passwd on each node.')}</p>
  {:else}
    <p>{t('The realm {realm} manages this password: change it there.', { realm: realmOf(userid) })}</p>
  {/if}
</Dialog>
