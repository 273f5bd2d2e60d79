<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { ended } from '../guests/actions';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';

  const { node, close }: { node: string; close: () => void } = $props();

  let name = $state('');
  let size = $state('3');
  let storage = $state(true);

  async function add() {
    // Writes stop when one replica is left, since it might be lost too.
    const least = String(Math.min(2, Number(size)));
    await ended(await call<string>('POST', `/nodes/${node}/ceph/pool`, { name, size, min_size: least, ...(storage ? { add_storages: '1' } : {}) }));
    lookAgain(/ceph|resources/);
  }
</script>

<Dialog title={t('Add a pool')} action={t('Add')} run={add} {close}>
  <div class="pair even">
    <Field name="name" label={t('Name')} bind:value={name} placeholder="vm-pool" />
    <Field name="size" also={['min_size']} label={t('Size (replicas)')} bind:value={size} type="number" hint={t('Each replica is on a different node. With three, the pool tolerates 1 node failure.')} />
  </div>
  <label class="check"><input type="checkbox" bind:checked={storage} /> {t('Use as storage for guest disks')}</label>
</Dialog>
