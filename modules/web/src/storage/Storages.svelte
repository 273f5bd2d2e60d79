<script lang="ts">
  // The list of storages, or one of them.
  import type { PageProperties } from '../frame/pages';
  import StorageList from './StorageList.svelte';
  import StoragePage from './StoragePage.svelte';

  const { resources, id, query }: PageProperties = $props();
</script>

{#if id}<StoragePage {resources} {id} {query} />{:else}<StorageList {resources} />{/if}
