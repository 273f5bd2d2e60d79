<script lang="ts">
  import { call, current } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';

  const { userid, close }: { userid: string; close: () => void } = $props();
  let password = $state('');
  let own = $state('');

  const ROOT = 'root@pam';
  const confirms = current()?.user !== ROOT;
</script>

<Dialog title={t('Password of {user}', { user: userid })} action={t('Save')} run={() => call('PUT', '/access/password', { userid, password, ...(confirms ? { 'confirmation-password': own } : {}) })} {close}>
  <Field name="password" label={t('New password')} type="password" bind:value={password} hint={t('At least 8 characters.')} />
  {#if confirms}<Field name="confirmation-password" label={t('Your current password')} type="password" bind:value={own} />{/if}
</Dialog>
