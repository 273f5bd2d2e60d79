<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { ended, label } from './actions';
  import type { Guest } from './guests';
  import { nameFlaw } from './names';
  import PoolField from './PoolField.svelte';
  import { targetsOn, type Storage } from './storages';

  const { guest, close }: { guest: Guest; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  let name = $state(`${guest.name}-copy`);
  let newid = $state('');
  let storage = $state('');
  let storages = $state.raw<Storage[]>([]);
  let poolField: PoolField;

  call<string | number>('GET', '/cluster/nextid').then(
    next => (newid = String(next)),
    () => {},
  );
  // svelte-ignore state_referenced_locally
  targetsOn(guest.node, 'images').then(
    known => (storages = known),
    () => {},
  );

  async function copy() {
    const pool = await poolField.parameter();
    await ended(await call<string>('POST', `/nodes/${guest.node}/qemu/${guest.vmid}/clone`, { newid, name, ...pool, ...(storage ? { storage } : {}) }));
    lookAgain();
    location.hash = `#/guest/${newid}`;
  }
</script>

<Dialog title={t('Clone {guest}', { guest: label(guest) })} action={t('Clone')} run={copy} {close}>
  <p>{t('The clone gets its own disks, MAC addresses and UUID. It is not started.')}</p>
  <div class="pair">
    <Field name="name" label={t('Name')} bind:value={name} check={nameFlaw} />
    <Field name="newid" label={t('ID')} bind:value={newid} type="number" />
  </div>
  <PoolField bind:this={poolField} vmid={newid} preferred={guest.pool} />
  <Field name="storage" label={t('Storage')} bind:value={storage} options={[{ value: '', label: t('same as source') }, ...storages.map(each => ({ value: each.storage, label: each.storage }))]} />
</Dialog>
