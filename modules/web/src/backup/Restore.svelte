<script lang="ts">
  import { lookAgain, type Answer } from '../api/live.svelte';
  import { call, may } from '../api/session.svelte';
  import { ended } from '../guests/actions';
  import { guestsIn, type Resource } from '../guests/guests';
  import { freeId } from '../guests/names';
  import PoolField from '../guests/PoolField.svelte';
  import type { Volume } from '../guests/storages';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';

  /** `node` is one that sees the backup. */
  const { volume, node, resources, close }: { volume: Volume; node: string; resources: Answer<Resource[]>; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  const guests = guestsIn(resources.data);
  const original = guests.find(guest => guest.vmid === volume.vmid);
  let over = $state(original !== undefined && !may('VM.Allocate'));
  let vmid = $state(freeId(guests));
  let poolField = $state<PoolField>();

  // Guests that the user cannot see have IDs too.
  const numbered = call<string | number>('GET', '/cluster/nextid').then(
    next => (vmid = vmid === freeId(guests) ? String(next) : vmid),
    () => {},
  );

  async function restore() {
    const [pool] = await Promise.all([poolField?.parameter(), numbered]);
    const where = over && original ? original.node : node;
    const id = over && original ? String(original.vmid) : vmid;
    const task = await call<string>('POST', `/nodes/${where}/qemu`, { vmid: id, archive: volume.volid, ...(over ? { force: '1' } : { unique: '1', ...pool }) });
    lookAgain(/tasks/);
    await ended(task);
    lookAgain();
    location.hash = `#/guest/${id}`;
  }
</script>

<Dialog title={t('Restore the backup of {time}', { time: moment(volume.ctime ?? 0) })} action={t('Restore')} danger={over} run={restore} {close}>
  <div class="cards">
    <label class="card"><span class="check"><input type="radio" bind:group={over} value={false} disabled={!may('VM.Allocate')} /><b>{t('As a new guest')}</b></span><span class="dim">{t('with a new UUID and MAC addresses')}</span></label>
    <label class="card"><span class="check"><input type="radio" bind:group={over} value={true} disabled={!original} /><b>{original ? t('Overwrite {name}', { name: original.name }) : t('Overwrite the original')}</b></span><span class="dim">{original ? t('later changes are lost; the guest must be stopped') : t('the guest no longer exists')}</span></label>
  </div>
  {#if !over}
    <Field name="vmid" label={t('ID')} type="number" bind:value={vmid} />
    <PoolField bind:this={poolField} {vmid} preferred={original?.pool} />
  {/if}
</Dialog>
