<script lang="ts">
  // QDevice setup for two nodes. Without SSH, the user runs two commands on the QDevice host and
  // pastes their output here.
  import type { QDeviceStep } from '../api/answers';
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';

  const { close }: { close: () => void } = $props();

  let address = $state('');
  let command = $state('');
  let wanted = $state('');
  let printed = $state('');
  let given = $state.raw<Record<string, string>>({});

  async function next() {
    given = wanted ? { ...given, [wanted]: printed } : given;
    const step = await call<QDeviceStep>('POST', '/cluster/config/qdevice', { address, ...(wanted ? given : { manual: '1' }) });
    if (step.done) {
      lookAgain(/./);
      return true;
    }
    command = step.paste ?? '';
    wanted = step.answer ?? '';
    printed = '';
    return false;
  }
</script>

<Dialog title={t('Add a QDevice')} action={t('Next')} run={next} {close}>
  <p>
    {t(
      'A QDevice on a small third host provides the deciding vote when one of two nodes fails. The host needs the corosync-qnetd package and runs no guests.',
    )}
  </p>
  <Field name="address" label={t('QNetd host name or address')} bind:value={address} />
  {#if command}
    <p role="status">{t('Run the command on {address} and paste its output.', { address })}</p>
    <Field name="command" label={t('Command to run')} type="area" mono bind:value={command} />
    <Field name={wanted} label={t('Output')} type="area" mono bind:value={printed} />
  {/if}
</Dialog>
