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

<Dialog title={t('API token for {user}', { user: userid })} action={secret ? undefined : t('Create')} run={make} {close}>
  {#if secret}
    <p><b>{t('Copy the token now: it is shown only once.')}</b></p>
    <input class="input is-mono" readonly aria-label={t('Token')} value={secret} onfocus={event => event.currentTarget.select()} />
  {:else}
    <Field name="tokenid" label={t('Name')} bind:value={tokenid} placeholder="monitoring" />
    <label class="check"><input type="checkbox" bind:checked={separate} /> <span>{t('Privilege separation')}<br /><span class="dim">{t('If enabled, the token has no privileges until you grant them. Otherwise it has all of the user’s privileges.')}</span></span></label>
  {/if}
</Dialog>
