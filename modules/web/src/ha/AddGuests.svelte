<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import type { Guest } from '../guests/guests';
  import Dialog from '../ui/Dialog.svelte';
  import { t } from '../ui/words';

  const { guests, close }: { guests: Guest[]; close: () => void } = $props();

  let chosen = $state<string[]>([]);

  async function add() {
    if (chosen.length === 0) {
      throw new Error(t('Select at least one guest.'));
    }
    for (const sid of chosen) {
      const running = guests.some(guest => `vm:${guest.vmid}` === sid && guest.status === 'running');
      await call('POST', '/cluster/ha/resources', { sid, state: running ? 'started' : 'stopped' });
      chosen = chosen.filter(each => each !== sid);
    }
    lookAgain(/ha|resources/);
  }
</script>

<Dialog title={t('Add guests to HA')} action={t('Add')} run={add} {close}>
  <p>{t('These guests fail over to another node if their node fails. Their disks must be on shared storage.')}</p>
  <div class="field">{#each guests as guest (guest.id)}<label class="check"><input type="checkbox" bind:group={chosen} value="vm:{guest.vmid}" /> <span>{guest.name} <span class="dim num">{guest.vmid}</span></span></label>{/each}</div>
</Dialog>
