<script lang="ts">
  // The secret is shown only once and is not stored.
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';

  const { userid, close }: { userid: string; close: () => void } = $props();

  let tokenid = $state('');
  let separate = $state(true);
  let secret = $state('');

  async function make() {
    const made = await call<{ 'full-tokenid': string; value: string }>('POST', `/access/users/${encodeURIComponent(userid)}/token/${encodeURIComponent(tokenid)}`, { privsep: separate ? '1' : '0' });
    secret = `${made['full-tokenid']}=${made.value}`;
    lookAgain(/access/);
    return false;
  }
</script>

<Dialog title={t('API token for {user}', { user: userid })} action={secret ? undefined : t('Make it')} run={make} {close}>
  {#if secret}
    <p><b>{t('Copy it now: it is not shown again.')}</b></p>
    <input class="input is-mono" readonly aria-label={t('Token')} value={secret} onfocus={event => event.currentTarget.select()} />
  {:else}
    <Field name="tokenid" label={t('Name')} bind:value={tokenid} placeholder="monitoring" />
    <label class="check"><input type="checkbox" bind:checked={separate} /> <span>{t('It has permissions of its own')}<br /><span class="dim">{t('Without them it may do nothing yet. Otherwise it may do all that the user may.')}</span></span></label>
  {/if}
</Dialog>
