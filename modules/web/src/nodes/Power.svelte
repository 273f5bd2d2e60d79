<script lang="ts">
  // Reboots or shuts down a node, and shows what happens to its guests.
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import type { Guest } from '../guests/guests';
  import Dialog from '../ui/Dialog.svelte';
  import { n, t } from '../ui/words';

  const { node, command, guests, close }: { node: string; command: 'reboot' | 'shutdown'; guests: Guest[]; close: () => void } = $props();

  const running = $derived(guests.filter(guest => guest.status === 'running').length);

  async function run() {
    await call('POST', `/nodes/${node}/status`, { command });
    lookAgain(/resources|status|tasks/);
  }
</script>

<Dialog title={command === 'reboot' ? t('Reboot {node}', { node }) : t('Shut down {node}', { node })} action={command === 'reboot' ? t('Reboot') : t('Shut down')} danger {run} {close}>
  <p>{running ? n(running, '{n} guest is running on this node. It is shut down or migrated first, according to the shutdown policy.', '{n} guests are running on this node. They are shut down or migrated first, according to the shutdown policy.') : t('No guests are running on this node.')}</p>
  {#if running}<p class="dim">{t('To keep them running, put the node into maintenance mode first.')}</p>{/if}
</Dialog>
