<script lang="ts">
  import Copy from '../ui/Copy.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import { t } from '../ui/words';

  const { token, close }: { token: string; close: () => void } = $props();

  let area: HTMLTextAreaElement;
</script>

<Dialog title={t('Token')} {close}>
  <p>{t('It is shown only once. In the other cluster, select "Add a remote" and paste it.')}</p>
  <textarea class="input is-mono" rows="5" bind:this={area} readonly aria-label={t('Token')} value={token}></textarea>
  <Copy from={() => area} />
</Dialog>
