<script lang="ts">
  import type { Stored } from '../storage/volumes';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { changeBackup } from './backups';

  const { backup, name, close }: { backup: Stored; name: string; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  let notes = $state(backup.notes ?? '');
</script>

<Dialog title={t('Notes of the backup {name}', { name })} action={t('Save')} run={() => changeBackup(backup, { notes })} {close}>
  <Field name="notes" label={t('Notes')} type="area" bind:value={notes} />
</Dialog>
