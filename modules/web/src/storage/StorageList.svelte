<script lang="ts">
  // The storages and their usage.
  import type { Answer } from '../api/live.svelte';
  import { may } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import type { Resource } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Meter from '../ui/Meter.svelte';
  import { sizeOf } from '../ui/units';
  import { t } from '../ui/words';
  import AddStorage from './AddStorage.svelte';
  import { contentName } from './kinds';
  import { placesIn } from './storages';

  const { resources }: { resources: Answer<Resource[]> } = $props();
  const places = $derived(placesIn(resources.data));
</script>

<div class="head">
  <h1>{t('Storage')}</h1>
  <div class="actions">{#if may('Datastore.Allocate')}<button class="button" onclick={() => open(AddStorage, {})}><Icon shape="add" />{t('Add a storage')}</button>{/if}</div>
</div>
<Awaited of={resources} rows={6} />
{#if resources.data && places.length === 0}<p class="empty">{t('There are no storages that you have permission to view.')}</p>{/if}
{#if places.length > 0}
  <table class="table">
    <thead><tr><th>{t('Storage')}</th><th>{t('Type')}</th><th>{t('Availability')}</th><th>{t('Content')}</th><th>{t('Used')}</th></tr></thead>
    <tbody>
      {#each places as place (place.name)}
        {@const silent = place.rows.filter(row => row.status !== 'available')}
        <tr>
          <td><Icon shape={silent.length ? 'warn' : 'ok'} tone={silent.length ? 'warn' : 'ok'} word={silent.length ? t('unreachable') : t('available')} /> <a class="name" href="#/storage/{place.name}">{place.name}</a></td>
          <td class="dim">{place.type}</td>
          <td>{place.shared ? t('shared') : t('local to each node')}{#if silent.length}<br /><span class="warn">{t('unreachable on {nodes}', { nodes: silent.map(row => row.node).join(', ') })}</span>{/if}</td>
          <td class="dim">{place.content.map(contentName).join(', ')}</td>
          <td class="num wide">{#if place.fullest.maxdisk}<Meter share={place.fullest.disk / place.fullest.maxdisk} text={sizeOf(place.fullest.disk, place.fullest.maxdisk)} />{#if !place.shared && place.rows.length > 1}&ensp;<span class="dim">{t('highest usage, on {node}', { node: place.fullest.node })}</span>{/if}{/if}</td>
        </tr>
      {/each}
    </tbody>
  </table>
{/if}
