<script lang="ts">
  // The address #/shell/NODE: the node's page, on its Shell tab.
  import type { Answer } from '../api/live.svelte';
  import type { Resource } from '../guests/guests';
  import NodePage from './NodePage.svelte';

  const { resources, id }: { resources: Answer<Resource[]>; id: string } = $props();
</script>

<NodePage {resources} {id} tab="shell" />
