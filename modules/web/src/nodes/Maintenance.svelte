<script lang="ts">
  // Lists the guests that will migrate, and those that need manual action.
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import type { Guest } from '../guests/guests';
  import Dialog from '../ui/Dialog.svelte';
  import { n, t } from '../ui/words';

  const { node, guests, close }: { node: string; guests: Guest[]; close: () => void } = $props();

  const running = $derived(guests.filter(guest => guest.status === 'running'));
  const going = $derived(running.filter(guest => guest.hastate));
  const staying = $derived(running.filter(guest => !guest.hastate));

  async function empty() {
    await call('POST', `/cluster/ha/quorate/node-maintenance/${node}`, { action: 'enable' });
    lookAgain(/ha|resources/);
  }
</script>

<Dialog title={t('Empty {node} for maintenance', { node })} action={t('Empty it')} run={empty} {close}>
  <p>{going.length === 0 ? t('No guest under HA runs here.') : n(going.length, '{n} guest under HA moves to another node and comes back afterwards.', '{n} guests under HA move to other nodes and come back afterwards.')} {going.length ? t('They go on running where that is possible.') : ''}</p>
  {#if staying.length}
    <p><b>{n(staying.length, '{n} guest is not under HA and stays: move it or shut it down.', '{n} guests are not under HA and stay: move them or shut them down.')}</b></p>
    <ul class="lines">{#each staying as guest (guest.id)}<li><a href="#/guest/{guest.vmid}" onclick={close}>{guest.name}</a> <span class="dim num">{guest.vmid}</span></li>{/each}</ul>
  {/if}
</Dialog>
