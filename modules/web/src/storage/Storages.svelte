<script lang="ts">
  // The list of storages, or one of them.
  import { live } from '../api/live.svelte';
  import type { PageProperties } from '../frame/pages';
  import { health } from '../overview/health.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import { t } from '../ui/words';
  import { entriesOf, judged, type Definition } from './definitions';
  import StorageList from './StorageList.svelte';
  import StoragePage from './StoragePage.svelte';

  const { resources, id, tab, query }: PageProperties = $props();

  const definitions = live<Definition[]>(() => '/storage', 10);
  const checked = health();
  const entries = $derived(
    definitions.data &&
      resources.data &&
      entriesOf(definitions.data, resources.data).map(each => judged(each, checked.findings({ storage: each.name }))),
  );
  const entry = $derived(entries?.find(each => each.name === id));
</script>

{#if !id}
  <StorageList {resources} {definitions} {entries} />
{:else if entry}
  {#key id}<StoragePage {resources} {entry} {tab} {query} />{/key}
{:else}
  <div class="head"><h1>{id}</h1></div>
  <Awaited of={resources.data ? definitions : resources} rows={8} />
  {#if entries}<p class="empty">
      {t('Storage {id} does not exist, or you do not have permission to view it.', { id })} <a href="#/storage">{t('All storages')}</a>
    </p>{/if}
{/if}
