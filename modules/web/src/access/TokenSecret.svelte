<script lang="ts" module>
  import type { CreatedToken } from '../api/answers';

  export type Secret = Pick<CreatedToken, 'full-tokenid' | 'value'>;
</script>

<script lang="ts">
  // A token's secret, which the API gives only once and the console does not store.
  import Dialog from '../ui/Dialog.svelte';
  import { t } from '../ui/words';

  const { secret, close }: { secret: Secret; close: () => void } = $props();

  const lines = $derived([
    [t('Token ID'), secret['full-tokenid']],
    [t('Secret'), secret.value],
    [t('HTTP header'), `Authorization: PVEAPIToken=${secret['full-tokenid']}=${secret.value}`],
  ]);
</script>

<Dialog title={t('API token {token}', { token: secret['full-tokenid'] })} {close}>
  <p><b>{t('Copy the secret now: it is shown only once.')}</b></p>
  {#each lines as [label, value] (label)}
    <label class="field"
      ><b>{label}</b><input class="input is-mono" readonly {value} onfocus={event => event.currentTarget.select()} /></label
    >
  {/each}
</Dialog>
