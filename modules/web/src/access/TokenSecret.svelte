<script lang="ts" module>
  import type { CreatedToken } from '../api/answers';

  export type Secret = Pick<CreatedToken, 'full-tokenid' | 'value'> & Partial<Pick<CreatedToken, 'info'>>;
</script>

<script lang="ts">
  // A token's secret, which the API gives only once and the console does not store.
  import Dialog from '../ui/Dialog.svelte';
  import { t } from '../ui/words';
  import Copy from '../ui/Copy.svelte';
  import { may } from '../api/session.svelte';
  import EditPermission from './EditPermission.svelte';

  const { secret, close }: { secret: Secret; close: () => void } = $props();

  const inputs = $state<HTMLInputElement[]>([]);
  let granting = $state(false);

  const lines = $derived([
    [t('Token ID'), secret['full-tokenid']],
    [t('Secret'), secret.value],
    [t('HTTP header'), `Authorization: PVEAPIToken=${secret['full-tokenid']}=${secret.value}`],
  ]);
</script>

<Dialog title={t('API token {token}', { token: secret['full-tokenid'] })} {close}>
  <p><b>{t('Copy the secret now: it is shown only once.')}</b></p>
  {#each lines as [label, value], at (label)}
    <div class="line">
      <label class="field">
        <b>{label}</b><input
          class="input is-mono"
          readonly
          {value}
          bind:this={inputs[at]}
          onfocus={event => event.currentTarget.select()}
        />
      </label>
      <Copy from={() => inputs[at]} />
    </div>
  {/each}
  {#if secret.info?.privsep}<p>
      {t('This token has only the privileges that are granted to it.')}
      {#if may('Permissions.Modify')}<button type="button" class="link" onclick={() => (granting = true)}>
          {t('Add a permission')}
        </button>{/if}
    </p>{/if}
</Dialog>
{#if granting}<EditPermission holder={{ type: 'token', ugid: secret['full-tokenid'] }} close={() => (granting = false)} />{/if}

<style>
  .line {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: end;
    gap: var(--s-2);
  }
</style>
