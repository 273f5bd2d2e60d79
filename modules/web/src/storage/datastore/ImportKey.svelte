<script lang="ts">
  // Gives a datastore a key that was exported.
  import { filled } from '../../api/edit';
  import { lookAgain } from '../../api/live.svelte';
  import { ApiError } from '../../api/request';
  import { call } from '../../api/session.svelte';
  import Check from '../../ui/Check.svelte';
  import Confirm from '../../ui/Confirm.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';

  const { storage, replaces, close }: { storage: string; replaces: boolean; close: () => void } = $props();

  let key = $state('');
  let force = $state(false);

  async function run() {
    if (!key.trim()) {
      throw new ApiError(0, '', { key: t('This field is required.') });
    }
    await call('PUT', `/storage/${encodeURIComponent(storage)}/quorate/key`, { key, ...filled({ force: force ? '1' : '' }) });
    lookAgain(/storage|health/);
  }
</script>

<Confirm
  title={t('Import a key for {storage}', { storage })}
  text={t('While the datastore has this key, only the backups that were made with it can be restored.')}
  action={t('Import the key')}
  {run}
  {close}
>
  <Field name="key" label={t('Key')} type="area" mono hint={t('Paste the content of the exported file.')} bind:value={key} />
  {#if replaces}<Check name="force" label={t('Replace a different key')} bind:checked={force} />{/if}
</Confirm>
