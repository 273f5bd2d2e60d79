<script lang="ts">
  // Resizes, moves or detaches a disk.
  import { lookAgain } from '../../api/live.svelte';
  import { call } from '../../api/session.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import { ended, label } from '../actions';
  import { bytesOf, storageOf } from '../hardware';
  import { partsOf } from '../property';
  import { targetsOn, type Storage } from '../storages';
  import { change, type Subject } from './change';

  const { guest, config, part, close }: Subject = $props();

  const GIB = 1024 ** 3;

  // svelte-ignore state_referenced_locally
  const parts = partsOf(String(config[part.key]), 'file');
  const had = bytesOf(parts.get('size') ?? '0') / GIB;
  const here = storageOf(parts.get('file') ?? '');
  let gib = $state(String(had));
  let storage = $state(here);
  let out = $state(false);
  let storages = $state.raw<Storage[]>([]);

  // svelte-ignore state_referenced_locally
  const path = `/nodes/${guest.node}/qemu/${guest.vmid}`;

  // svelte-ignore state_referenced_locally
  targetsOn(guest.node, 'images').then(
    known => (storages = known),
    () => {},
  );

  const places = $derived([...new Set([here, ...storages.map(each => each.storage)])].filter(Boolean).map(value => ({ value, label: value })));

  async function run() {
    if (out) {
      await change(guest, config, { [part.key]: '' });
      return;
    }
    if (Number(gib) !== had) {
      await ended(await call<string | null>('PUT', `${path}/resize`, { disk: part.key, size: `${gib}G` }));
    }
    if (storage !== here) {
      await ended(await call<string>('POST', `${path}/move_disk`, { disk: part.key, storage, delete: '1' }));
    }
    lookAgain(/config|pending|storage/);
  }
</script>

<Dialog title={t('{part} of {guest}', { part: part.label, guest: label(guest) })} action={out ? t('Detach') : t('Save')} danger={out} {run} {close}>
  <div class="pair even">
    <Field name="size" also={['disk']} label={t('Size, GiB')} bind:value={gib} type="number" hint={t('A disk can be enlarged, even while the guest is running, but not shrunk.')} />
    <Field name="storage" label={t('Storage')} bind:value={storage} options={places} />
  </div>
  <label class="check"><input type="checkbox" bind:checked={out} /> <span>{t('Detach this disk')}<br /><span class="dim">{t('The disk is kept as an unused disk until you remove it.')}</span></span></label>
</Dialog>
