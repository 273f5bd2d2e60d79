<script lang="ts">
  // In a rule's dialog, while there is no HA resource to select.
  import { live } from '../api/live.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { guestsIn, type Resource } from '../guests/guests';
  import { t } from '../ui/words';
  import AddResources from './AddResources.svelte';

  const resources = live<Resource[]>(() => '/cluster/resources', 3);
</script>

<p>
  {t('Rules apply to HA resources. Add guests to HA first.')}
  <button type="button" class="link" onclick={() => open(AddResources, { guests: guestsIn(resources.data), choose: true })}>
    {t('Add resources')}
  </button>
</p>
