<script lang="ts">
  // The content of one storage, with image upload and download.
  import { live, lookAgain, type Answer } from '../api/live.svelte';
  import { call, may } from '../api/session.svelte';
  import Restore from '../backup/Restore.svelte';
  import Charts from '../charts/Charts.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import { vary } from '../frame/place.svelte';
  import { ended } from '../guests/actions';
  import { guestsIn, type Resource } from '../guests/guests';
  import type { Volume } from '../guests/storages';
  import { nameOf } from '../tasks/tasks';
  import Awaited from '../ui/Awaited.svelte';
  import type { Choice } from '../ui/choice';
  import Menu from '../ui/Menu.svelte';
  import Meter from '../ui/Meter.svelte';
  import { moment, size, sizeOf } from '../ui/units';
  import { t } from '../ui/words';
  import Fetch from './Fetch.svelte';
  import { contentName } from './kinds';
  import RemoveStorage from './RemoveStorage.svelte';
  import { placesIn } from './storages';
  import Upload from './Upload.svelte';
  import { volumeActions } from './volumes';

  const { resources, id, query }: { resources: Answer<Resource[]>; id: string; query: URLSearchParams } = $props();

  const place = $derived(placesIn(resources.data).find(each => each.name === id));
  const node = $derived(place?.rows.find(row => row.node === query.get('node'))?.node ?? place?.rows[0].node ?? '');
  const kind = $derived(query.get('content') ?? '');
  const row = $derived(place?.rows.find(each => each.node === node));
  const path = $derived(place ? `/nodes/${node}/storage/${id}` : '');
  const volumes = live<Volume[]>(() => (path ? `${path}/content` : ''), 15);
  const shown = $derived((volumes.data ?? []).filter(volume => !kind || volume.content === kind).sort((a, b) => a.volid.localeCompare(b.volid, 'en', { numeric: true })));
  const guests = $derived(guestsIn(resources.data));

  const remove = (volume: Volume) =>
    attempt(t('Could not remove {volume}', { volume: volume.volid }), async () => {
      await ended(await call<string | null>('DELETE', `${path}/content/${encodeURIComponent(volume.volid)}`));
      lookAgain(/content|resources/);
    });

  function choicesFor(volume: Volume): Choice[] {
    const offered = volumeActions(volume.content, may);
    return [
      ...(offered.restore ? [{ label: t('Restore…'), hint: t('as a new guest, or overwriting the original'), run: () => open(Restore, { volume, node, resources }) }] : []),
      ...(offered.remove ? [{ label: t('Remove'), hint: t('cannot be undone; disks in use cannot be removed'), danger: true, run: () => remove(volume) }] : []),
    ];
  }
</script>

{#if !place || !row}
  <Awaited of={resources} rows={8} />
  {#if resources.data}<p class="empty">{t('Storage {id} does not exist, or you do not have permission to view it.', { id })} <a href="#/storage">{t('All storages')}</a></p>{/if}
{:else}
  <div class="head">
    <h1>{id}</h1>
    {#if row.maxdisk}<span class="num"><Meter share={row.disk / row.maxdisk} text={sizeOf(row.disk, row.maxdisk)} /></span>{/if}
    <div class="actions">
      {#if place.content.includes('iso') && may('Datastore.AllocateTemplate')}
        <button class="button" onclick={() => open(Upload, { path })}>{t('Upload an ISO image…')}</button>
        {#if may('Sys.AccessNetwork') || (may('Sys.Audit') && may('Sys.Modify'))}<button class="button" onclick={() => open(Fetch, { path })}>{t('Download from URL…')}</button>{/if}
      {/if}
      {#if may('Datastore.Allocate')}<button class="button is-danger" onclick={() => open(RemoveStorage, { storage: id })}>{t('Remove…')}</button>{/if}
    </div>
  </div>
  {#if row.status === 'available'}<Charts id={row.id} {path} total={row.maxdisk} busy={false} />{/if}
  <div class="spans">
    {#if !place.shared && place.rows.length > 1}
      <label>{t('Node')} <select class="input" value={node} onchange={event => vary({ node: event.currentTarget.value })}>{#each place.rows as each (each.node)}<option>{each.node}</option>{/each}</select></label>
    {/if}
    <button class="link" aria-pressed={kind === ''} onclick={() => vary({ content: '' })}>{t('all content')}</button>
    {#each place.content as each (each)}<button class="link" aria-pressed={kind === each} onclick={() => vary({ content: each })}>{contentName(each)}</button>{/each}
  </div>
  <Awaited of={volumes} rows={6} />
  {#if volumes.data && shown.length === 0}<p class="empty">{t('No content.')}</p>{/if}
  {#if shown.length > 0}
    <table class="table">
      <thead><tr><th>{t('Volume')}</th><th>{t('Type')}</th><th>{t('Guest')}</th><th class="right">{t('Size')}</th><th class="right">{t('Date')}</th><th><span class="unseen">{t('Actions')}</span></th></tr></thead>
      <tbody>
        {#each shown as volume (volume.volid)}
          {@const owner = volume.vmid ? nameOf(guests, String(volume.vmid)) : undefined}
          {@const choices = choicesFor(volume)}
          <tr>
            <td class="written">{volume.volid.slice(id.length + 1)}{#if volume.notes}<br /><span class="dim">{volume.notes}</span>{/if}</td>
            <td class="dim">{contentName(volume.content)}</td>
            <td>{#if owner}<a href="#/guest/{volume.vmid}">{owner}</a>{:else}{volume.vmid ?? ''}{/if}</td>
            <td class="right">{size(volume.size)}</td>
            <td class="right dim">{volume.ctime ? moment(volume.ctime) : ''}</td>
            <td class="right act">{#if choices.length}<Menu label={t('Actions')} about={volume.volid} quiet {choices} />{/if}</td>
          </tr>
        {/each}
      </tbody>
    </table>
  {/if}
{/if}
