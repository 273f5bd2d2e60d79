<script lang="ts">
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { configure } from './configure';
  import { label, type Guest } from './guests';

  const { guest, notes, close }: { guest: Guest; notes: string; close: () => void } = $props();

  /** The notes that saving is meant to replace; updated when the user has been told of newer ones. */
  // svelte-ignore state_referenced_locally
  let replaced = notes;
  // svelte-ignore state_referenced_locally
  let description = $state(notes);

  const save = () =>
    configure(guest, config => {
      const stored = String(config.description ?? '');
      if (stored !== replaced) {
        replaced = stored;
        throw new Error(t('Someone else has changed the notes meanwhile. Save again to replace their version.'));
      }
      return { description };
    });
</script>

<Dialog title={t('Notes of {guest}', { guest: label(guest) })} action={t('Save')} run={save} {close}>
  <Field name="description" label={t('Notes')} type="area" bind:value={description} hint={t('You can use Markdown.')} />
</Dialog>
