<script lang="ts">
  // The option of backups to a datastore.
  import Check from '../ui/Check.svelte';
  import { t } from '../ui/words';

  let { checked = $bindable() }: { checked: boolean } = $props();
</script>

<Check
  name="boot-test"
  label={t('Boot test')}
  hint={t('Starts each VM’s new backup without a network, and waits for its guest agent.')}
  bind:checked
/>
