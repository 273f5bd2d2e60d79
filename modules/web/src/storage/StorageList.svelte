<script lang="ts">
  // The storages and their usage.
  import { isOn } from '../api/edit';
  import type { Answer } from '../api/live.svelte';
  import type { Resource } from '../guests/guests';
  import Findings from '../overview/Findings.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import Icon from '../ui/Icon.svelte';
  import Meter from '../ui/Meter.svelte';
  import Table from '../ui/Table.svelte';
  import { sizeOf } from '../ui/units';
  import { t } from '../ui/words';
  import { editStorage, mayDefine, storageActions } from './actions';
  import { contentOf, location, wordsOf, worstOf, type Entry } from './definitions';
  import { contentName, kindOf } from './kinds';
  import { share } from './storages';

  const { resources, definitions, entries }: { resources: Answer<Resource[]>; definitions: Answer<unknown>; entries?: Entry[] } = $props();

  const usage = ({ place }: Entry) => (place?.fullest.maxdisk ? sizeOf(place.fullest.disk, place.fullest.maxdisk) : '');

  const columns: Column<Entry>[] = [
    { id: 'name', label: t('Storage'), text: entry => entry.name },
    { id: 'type', label: t('Type'), text: entry => kindOf(entry.definition.type).label },
    { id: 'status', label: t('Status'), text: entry => worstOf(entry).text },
    { id: 'content', label: t('Content'), text: entry => contentOf(entry.definition).map(contentName).join(', ') },
    { id: 'location', label: t('Path or target'), text: entry => location(entry.definition), optional: true },
    { id: 'shared', label: t('Shared'), text: entry => (isOn(entry.definition.shared) ? t('yes') : t('no')) },
    { id: 'nodes', label: t('Nodes'), text: entry => wordsOf(entry.definition.nodes).join(', ') || t('all nodes') },
    { id: 'usage', label: t('Usage'), text: usage, order: ({ place }) => (place ? share(place.fullest) : 0) },
  ];
</script>

{#snippet name(entry: Entry)}
  {const { shape, tone, word } = $derived(worstOf(entry))}
  <span class="nowrap">
    <Icon {shape} {tone} {word} /> <a class="name" href="#/storage/{encodeURIComponent(entry.name)}">{entry.name}</a>
  </span>
{/snippet}

{#snippet used(entry: Entry)}
  {#if entry.place && usage(entry)}
    <Meter share={share(entry.place.fullest)} text={usage(entry)} />
    {#if !entry.place.shared && entry.place.rows.length > 1}<span class="dim nowrap">
        {t('highest usage, on {node}', { node: entry.place.fullest.node })}
      </span>{/if}
  {/if}
{/snippet}

<div class="head">
  <h1>{t('Storage')}</h1>
  <div class="actions">
    {#if mayDefine() && resources.data}<button class="button is-main" onclick={() => editStorage(resources.data ?? [])}>
        {t('Add a storage')}
      </button>{/if}
  </div>
</div>
<Findings check={['storages', 'space']} except={finding => !finding.storage} />
<div>
  <Awaited of={resources.data && !resources.error ? definitions : resources} rows={6} />
  {#if entries?.length}
    <Table
      name="storages"
      label={t('Storages')}
      rows={entries}
      key={entry => entry.name}
      {columns}
      cells={{ name, usage: used }}
      actions={entry => storageActions(resources.data ?? [], entry.definition)}
    />
  {:else if entries}
    <p class="empty">{t('There are no storages that you have permission to view.')}</p>
  {/if}
</div>
