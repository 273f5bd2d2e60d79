<script lang="ts">
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import { label } from '../actions';
  import { change, type Subject } from './change';

  const { guest, config, close }: Subject = $props();

  const MODELS = ['x86-64-v2-AES', 'x86-64-v3', 'host', 'max', 'kvm64'];

  // svelte-ignore state_referenced_locally
  const { cores: hadCores = '', sockets: hadSockets = '', cpu: hadModel = '' } = config;
  let cores = $state(String(hadCores));
  let sockets = $state(String(hadSockets));
  let cpu = $state(String(hadModel));
</script>

<Dialog title={t('Processors of {guest}', { guest: label(guest) })} action={t('Save')} run={() => change(guest, config, { cores, sockets, cpu })} {close}>
  <div class="pair even">
    <Field name="cores" label={t('Cores')} bind:value={cores} type="number" placeholder="1" />
    <Field name="sockets" label={t('Sockets')} bind:value={sockets} type="number" placeholder="1" />
  </div>
  <Field name="cpu" label={t('Model')} bind:value={cpu} known={MODELS} placeholder={t('default')} hint={t('"host" is the fastest, but allows live migration only between nodes with identical CPUs.')} />
</Dialog>
