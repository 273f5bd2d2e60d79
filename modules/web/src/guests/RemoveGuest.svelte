<script lang="ts">
  // Lists what will be lost and asks for the VMID, because removal cannot be undone.
  import { live, lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { ended, label } from './actions';
  import type { Guest } from './guests';
  import { partsIn, type Config } from './hardware';

  const { guest, close }: { guest: Guest; close: () => void } = $props();

  const config = live<Config>(() => `/nodes/${guest.node}/qemu/${guest.vmid}/config`, 10);
  const disks = $derived(partsIn(config.data ?? {}).filter(part => part.kind === 'disk'));
  let typed = $state('');

  async function remove() {
    if (typed !== String(guest.vmid)) {
      throw new Error(t('Type {id} to remove {name}.', { id: guest.vmid, name: guest.name }));
    }
    const task = await call<string>('DELETE', `/nodes/${guest.node}/qemu/${guest.vmid}`, { purge: '1', 'destroy-unreferenced-disks': '1' });
    await ended(task);
    lookAgain();
    if (location.hash.startsWith(`#/guest/${guest.vmid}`)) {
      location.hash = '#/guests';
    }
  }
</script>

<Dialog title={t('Remove {guest}', { guest: label(guest) })} action={t('Remove')} danger run={remove} {close}>
  {#if guest.status === 'running'}<p><b>{t('The guest is running: shut it down first.')}</b></p>{/if}
  <p>{t('The guest’s configuration, snapshots and the following disks are deleted. This cannot be undone. Backups are kept.')}</p>
  <ul class="lines">{#each disks as disk (disk.key)}<li>{disk.label}: {disk.text}</li>{/each}</ul>
  <Field name="vmid" label={t('To confirm, type its ID: {id}', { id: guest.vmid })} bind:value={typed} type="number" />
</Dialog>
