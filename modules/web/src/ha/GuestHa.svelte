<script lang="ts">
  // One guest's HA settings, whether it is an HA resource yet or not.
  import { call } from '../api/session.svelte';
  import { label, sidOf, type Guest } from '../guests/guests';
  import Dialog from '../ui/Dialog.svelte';
  import { capital, t } from '../ui/words';
  import type { HaResource } from './ha';
  import ResourceDialog from './ResourceDialog.svelte';

  const { guest, close }: { guest: Guest; close: () => void } = $props();

  const configured = call<HaResource[]>('GET', '/cluster/ha/resources');
</script>

{#await configured then all}
  <ResourceDialog {guest} resource={all.find(each => each.sid === sidOf(guest))} {close} />
{:catch error}
  <Dialog title={t('HA settings of {name}', { name: label(guest) })} {close}>
    <p class="failure" role="status">{capital(error.message)}</p>
  </Dialog>
{/await}
