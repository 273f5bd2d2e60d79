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
    { value: '60', label: t('1 hour') },
    { value: '240', label: t('4 hours') },
    { value: '1440', label: t('1 day') },
    { value: '', label: t('until armed manually') },
  ];

  async function disarm() {
    await call('POST', '/cluster/ha/status/disarm-ha', { 'resource-mode': mode, ...(minutes ? { minutes } : {}) });
    lookAgain(/ha/);
  }
</script>

<Dialog title={t('Disarm HA')} action={t('Disarm')} danger run={disarm} {close}>
  <p>{t('Use this for network maintenance that would look like node failures: no node is fenced and no guest fails over until HA is armed again.')}</p>
  <div class="cards">
    <label class="card"><span class="check"><input type="radio" bind:group={mode} value="freeze" /><b>{t('Freeze')}</b></span><span class="dim">{t('guests keep their current state')}</span></label>
    <label class="card"><span class="check"><input type="radio" bind:group={mode} value="ignore" /><b>{t('Ignore')}</b></span><span class="dim">{t('guests can be started and migrated manually')}</span></label>
  </div>
  <Field name="minutes" label={t('Duration')} bind:value={minutes} options={WHILES} hint={minutes ? t('HA is then armed again automatically.') : t('Until then, no guest fails over.')} />
</Dialog>
