<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';

  const { close }: { close: () => void } = $props();
  let mode = $state('freeze');
  let minutes = $state('60');

  const WHILES = [
    { value: '30', label: t('30 minutes') },
    { value: '60', label: t('an hour') },
    { value: '240', label: t('4 hours') },
    { value: '1440', label: t('a day') },
    { value: '', label: t('until somebody arms it') },
  ];

  async function disarm() {
    await call('POST', '/cluster/ha/status/disarm-ha', { 'resource-mode': mode, ...(minutes ? { minutes } : {}) });
    lookAgain(/ha/);
  }
</script>

<Dialog title={t('Disarm HA')} action={t('Disarm')} danger run={disarm} {close}>
  <p>{t('For work on the network that looks like failures: no node is reset, and no guest is started elsewhere until HA is armed again.')}</p>
  <div class="cards">
    <label class="card"><span class="check"><input type="radio" bind:group={mode} value="freeze" /><b>{t('Freeze')}</b></span><span class="dim">{t('guests stay as they are')}</span></label>
    <label class="card"><span class="check"><input type="radio" bind:group={mode} value="ignore" /><b>{t('Let go')}</b></span><span class="dim">{t('guests can be started and moved by hand')}</span></label>
  </div>
  <Field name="minutes" label={t('For')} bind:value={minutes} options={WHILES} hint={minutes ? t('Then it is armed again by itself.') : t('Until then no guest survives its node.')} />
</Dialog>
