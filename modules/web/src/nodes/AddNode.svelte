<script lang="ts">
  // The join information, ready to copy.
  import type { IssuedJoinToken } from '../api/answers';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import { duration } from '../ui/units';
  import { t } from '../ui/words';
  import Copy from '../ui/Copy.svelte';

  const { close }: { close: () => void } = $props();

  let information = $state('');
  let seconds = $state(0);
  let trouble = $state('');

  call<IssuedJoinToken>('POST', '/cluster/quorate/join-token').then(
    made => ({ information, seconds } = made),
    (error: Error) => (trouble = error.message),
  );

  let area: HTMLTextAreaElement;
</script>

<Dialog title={t('Add a node to the cluster')} {close}>
  <ol class="steps">
    <li>{t('Install Quorate on the new host. The host must not have any guests.')}</li>
    <li>
      {t('Copy this join information. It allows one node to join without a password.')}
      {#if trouble}<p class="bad" role="alert">{trouble}</p>{/if}
      <textarea class="input is-mono" rows="4" bind:this={area} readonly aria-label={t('Join information')} value={information}></textarea>
      <Copy from={() => area} disabled={!information} />
      {#if seconds}<span class="dim">{t('valid for {time}', { time: duration(seconds) })}</span>{/if}
    </li>
    <li>{t('Open the new host’s console on port 8006, select "Join a cluster" and paste the information, or pass it to "pvecm add".')}</li>
  </ol>
</Dialog>
