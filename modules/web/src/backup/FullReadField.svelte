<script lang="ts">
  // The option of backups to a datastore.
  import Check from '../ui/Check.svelte';
  import { t } from '../ui/words';

  let { checked = $bindable() }: { checked: boolean } = $props();
</script>

<Check
  name="full-read"
  label={t('Full read')}
  hint={t('Reads all data instead of the tracked changes. Other datastores and replication then do so once too.')}
  bind:checked
/>
