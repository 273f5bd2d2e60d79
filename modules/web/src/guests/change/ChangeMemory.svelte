<script lang="ts">
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import { label } from '../actions';
  import { partsOf } from '../property';
  import { change, type Subject } from './change';

  const { guest, config, close }: Subject = $props();

  const MIB = 1024;

  // svelte-ignore state_referenced_locally
  let gib = $state(String(Number(partsOf(String(config.memory ?? '512'), 'current').get('current')) / MIB));
  // svelte-ignore state_referenced_locally
  let least = $state(config.balloon ? String(Number(config.balloon) / MIB) : '');

  const inMib = (text: string) => (text ? String(Math.round(Number(text.replace(',', '.')) * MIB)) : '');
</script>

<Dialog title={t('Memory of {guest}', { guest: label(guest) })} action={t('Save')} run={() => change(guest, config, { memory: inMib(gib), balloon: inMib(least) })} {close}>
  <div class="pair even">
    <Field name="memory" label={t('Memory, GiB')} bind:value={gib} type="number" />
    <Field name="balloon" label={t('Minimum memory, GiB')} bind:value={least} type="number" placeholder={t('same as memory')} hint={t('Ballooning never reduces the guest’s memory below this value.')} />
  </div>
</Dialog>
