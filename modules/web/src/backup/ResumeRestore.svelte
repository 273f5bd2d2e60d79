<script lang="ts">
  // Resumes a live restore, if need be from a copy of its backup.
  import { filled } from '../api/edit';
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import { label, pathOf, storagesIn, type Guest, type Resource } from '../guests/guests';
  import { DATASTORE } from '../storage/volumes';
  import Check from '../ui/Check.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';

  const given: { guest: Guest; resources: Resource[]; close: () => void } = $props();
  // svelte-ignore state_referenced_locally
  const { guest, resources, close } = given;

  const title = t('Resume the live restore of {guest}', { guest: label(guest) });
  const loss = t('Data that cannot be read from the backup is replaced by zeros, which can damage the guest’s files.');
  const datastores = storagesIn(resources).filter(row => row.plugintype === DATASTORE && row.node === guest.node);

  let storage = $state('');
  let skip = $state(false);

  async function resume() {
    const options = filled({ storage, 'skip-damaged': skip ? '1' : '' });
    const run = async () => {
      await call('POST', `${pathOf(guest)}/quorate/live-restore`, options);
      lookAgain(/tasks|live-restore/);
    };
    if (!skip) {
      return run();
    }
    confirm({ title, text: loss, action: t('Resume'), run });
    return false;
  }
</script>

<Dialog {title} action={t('Resume')} run={resume} {close}>
  <Field
    name="storage"
    label={t('Backup datastore')}
    bind:value={storage}
    options={[{ value: '', label: t('unchanged') }, ...datastores.map(row => ({ value: row.storage, label: row.storage }))]}
    hint={t('Another datastore must have a synced copy of the backup.')}
  />
  <Check name="skip-damaged" label={t('Skip damaged chunks')} hint={loss} bind:checked={skip} />
</Dialog>
