<script lang="ts">
  import { call } from '../../api/session.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import { label } from '../actions';
  import { partsOf } from '../property';
  import { imagesOn, type Storage } from '../storages';
  import { change, type Subject } from './change';

  const { guest, config, part, close }: Subject = $props();

  // svelte-ignore state_referenced_locally
  const had = partsOf(String(config[part.key] ?? 'none'), 'file').get('file') ?? 'none';
  let image = $state(had);
  let images = $state.raw<string[]>([]);

  // svelte-ignore state_referenced_locally
  call<Storage[]>('GET', `/nodes/${guest.node}/storage`)
    .then(storages => imagesOn(guest.node, storages))
    .then(
      found => (images = found),
      () => {},
    );

  const choices = $derived([{ value: 'none', label: t('empty') }, ...[...new Set([had, ...images])].filter(each => each !== 'none').map(each => ({ value: each, label: each }))]);
</script>

<Dialog title={t('{part} of {guest}', { part: part.label, guest: label(guest) })} action={t('Save')} run={() => change(guest, config, { [part.key]: `${image},media=cdrom` })} {close}>
  <Field name={part.key} label={t('ISO image')} bind:value={image} options={choices} hint={t('Takes effect immediately in a running guest.')} />
</Dialog>
