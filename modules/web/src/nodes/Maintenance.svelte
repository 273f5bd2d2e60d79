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

<Dialog title={t('Put {node} into maintenance mode', { node })} action={t('Enter maintenance mode')} run={empty} {close}>
  <p>{going.length === 0 ? t('No HA guests are running on this node.') : n(going.length, '{n} HA guest is migrated to another node and returns after maintenance.', '{n} HA guests are migrated to other nodes and return after maintenance.')} {going.length ? t('Live migration is used where possible.') : ''}</p>
  {#if staying.length}
    <p><b>{n(staying.length, '{n} guest is not managed by HA and stays on this node: migrate it or shut it down.', '{n} guests are not managed by HA and stay on this node: migrate them or shut them down.')}</b></p>
    <ul class="lines">{#each staying as guest (guest.id)}<li><a href="#/guest/{guest.vmid}" onclick={close}>{guest.name}</a> <span class="dim num">{guest.vmid}</span></li>{/each}</ul>
  {/if}
</Dialog>
