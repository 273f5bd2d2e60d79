<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { change, valueOf, type Options, type Setting } from './options';

  const { options, setting, close }: { options: Options; setting: Setting; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  let value = $state(valueOf(options, setting));

  async function save() {
    await call('PUT', '/cluster/options', change(options, setting, value.trim()));
    lookAgain(/options/);
  }
</script>

<Dialog title={t('Edit a datacenter option')} action={t('Save')} run={save} {close}>
  <Field name={setting.key} label={setting.label} bind:value options={setting.choices} placeholder={setting.placeholder} hint={setting.hint ?? (setting.choices ? undefined : t('Leave empty to use the default.'))} />
</Dialog>
