<script lang="ts">
  // The volumes of some content types on a storage, with upload and download.
  import { live, type Answer } from '../api/live.svelte';
  import { may, mayOn } from '../api/session.svelte';
  import BackupTable from '../backup/BackupTable.svelte';
  import { openLazily } from '../frame/dialogs.svelte';
  import { guestsIn, type Resource } from '../guests/guests';
  import type { Volume } from '../guests/storages';
  import Awaited from '../ui/Awaited.svelte';
  import { t } from '../ui/words';
  import { watchReadOnly } from './datastore/readOnly';
  import type { Definition } from './definitions';
  import { DATASTORE, EXTENSIONS, fileName, storagePath, type Location } from './volumes';
  import VolumeTable from './VolumeTable.svelte';

  const {
    resources,
    definition,
    content,
    place,
  }: { resources: Answer<Resource[]>; definition: Definition; content: string[]; place: Location } = $props();

  const EMPTY: Record<string, string> = {
    backup: t('No backups yet. A backup job writes them here, and so does Back up now on a guest’s Backup tab.'),
    iso: t('No ISO images yet. VMs install their operating system from them. Upload one, or download it from a URL.'),
    vztmpl: t('No container templates yet. Containers are created from them. Download one, or upload your own.'),
    images: t('No disks yet. They appear when you create a guest on this storage, or move a disk to it.'),
    snippets: t('No snippets yet. Copy hook scripts and cloud-init files into the storage’s snippets directory.'),
    import: t('No disk images or appliances yet. Upload one, or download it from a URL.'),
  };

  const kind = $derived(content[0]);
  const listed = live<Volume[]>(
    () => (content.length > 1 ? `${storagePath(place)}/content` : `${storagePath(place)}/content?content=${kind}`),
    10,
  );
  const isReadOnly = watchReadOnly(() => (definition.type === DATASTORE ? [place.node] : []));
  const readOnly = $derived(isReadOnly(place.storage));
  const volumes = $derived(
    listed.data?.filter(volume => content.includes(volume.content)).map(volume => ({ ...volume, ...place, readOnly })),
  );
  const guests = $derived(guestsIn(resources.data));

  let wanted = $state('');
  const names = $derived(new Map(guests.map(guest => [guest.vmid, guest.name])));
  const found = $derived(
    volumes?.filter(volume =>
      [volume.volid, volume.notes, names.get(volume.vmid ?? 0)].join(' ').toLowerCase().includes(wanted.trim().toLowerCase()),
    ) ?? [],
  );

  const mayHere = (privilege: string) => mayOn(`/storage/${place.storage}`, privilege);
  const mayAdd = $derived(kind in EXTENSIONS && mayHere('Datastore.AllocateTemplate'));
  const mayFetch = $derived(mayOn(`/nodes/${place.node}`, 'Sys.AccessNetwork') || (mayOn('/', 'Sys.Audit') && mayOn('/', 'Sys.Modify')));

  const present = () => volumes?.map(fileName) ?? [];
  const upload = () => openLazily(() => import('./Upload.svelte'), { place, content: kind, present: present() });
  const fetch = () => openLazily(() => import('./Fetch.svelte'), { place, content: kind });
  const templates = () =>
    openLazily(() => import('./Templates.svelte'), {
      node: place.node,
      storages: [{ value: place.storage, label: place.storage }],
      present: present().map(name => `${place.storage}:vztmpl/${name}`),
    });
  const prune = () =>
    openLazily(() => import('../backup/Prune.svelte'), { places: [place], retention: String(definition['prune-backups'] ?? '') });
</script>

<div class="bar">
  {#if mayAdd && volumes}
    {#if kind === 'vztmpl'}<button class="button is-main" onclick={templates}>{t('Download a template…')}</button>{/if}
    <button class={['button', { 'is-main': kind !== 'vztmpl' }]} onclick={upload}>{t('Upload…')}</button>
    {#if mayFetch}<button class="button" onclick={fetch}>{t('Download from URL…')}</button>{/if}
  {/if}
  {#if kind === 'backup' && mayOn('/', 'Sys.Audit')}<a class="button is-main" href="#/backup">{t('Backup jobs')}</a>{/if}
  {#if kind === 'backup' && volumes?.length && !readOnly && mayHere('Datastore.Allocate')}<button class="button" onclick={prune}>
      {t('Prune…')}
    </button>{/if}
  {#if volumes?.length}<input class="input" type="search" aria-label={t('Filter')} placeholder={t('Filter')} bind:value={wanted} />{/if}
</div>
<div class="panel">
  <Awaited of={listed} rows={6} />
  {#if found.length && kind === 'backup'}
    <BackupTable backups={found} {resources} />
  {:else if found.length}
    <VolumeTable volumes={found} {guests} {kind} />
  {:else if volumes}
    <p class="empty">{volumes.length ? t('Nothing matches the filter.') : EMPTY[kind]}</p>
  {/if}
  {#if kind === 'import' && volumes && may('VM.Allocate')}<p class="dim last">
      {t('Create VM offers the disk images here as a VM’s disk. An OVA or OVF file is imported from its menu.')}
    </p>{/if}
</div>

<style>
  .bar {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-2);
  }
  .bar:not(:has(*)) {
    display: none;
  }
  .bar .input {
    flex: 0 1 260px;
    margin-inline-start: auto;
  }
  @media (max-width: 719px) {
    .bar .input,
    .bar .button {
      flex: 1 1 auto;
    }
  }
</style>
