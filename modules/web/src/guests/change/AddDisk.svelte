<script lang="ts">
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import { label } from '../actions';
  import type { Guest } from '../guests';
  import { free, type Config } from '../hardware';
  import { targetsOn, withRoom, type Storage } from '../storages';
  import { change } from './change';

  const { guest, config, close }: { guest: Guest; config: Config; close: () => void } = $props();

  let gib = $state('32');
  let storage = $state('');
  let storages = $state.raw<Storage[]>([]);
  // svelte-ignore state_referenced_locally
  const key = free(config, 'scsi');

  // svelte-ignore state_referenced_locally
  const looked = targetsOn(guest.node, 'images').then(
    known => {
      storages = known;
      storage = storages[0]?.storage ?? '';
    },
    () => {},
  );

  async function add() {
    await looked;
    await change(guest, config, { [key]: `${storage}:${gib}` });
  }
</script>

<Dialog title={t('Add a disk to {guest}', { guest: label(guest) })} action={t('Add')} run={add} {close}>
  <div class="pair even">
    <Field name={key} label={t('Size, GiB')} bind:value={gib} type="number" />
    <Field name="storage" label={t('Storage')} bind:value={storage} options={withRoom(storages)} />
  </div>
</Dialog>
