<script lang="ts">
  // The frame around every page: user, routing and error messages.
  import { onMount } from 'svelte';
  import { follow } from '../api/changes';
  import { live } from '../api/live.svelte';
  import { may, signOut, type Session } from '../api/session.svelte';
  import type { Measured } from '../charts/samples';
  import { see } from '../charts/seen.svelte';
  import type { Resource } from '../guests/guests';
  import Drawer from '../tasks/Drawer.svelte';
  import Icon from '../ui/Icon.svelte';
  import Lazy, { type Loader } from '../ui/Lazy.svelte';
  import Tabs from '../ui/Tabs.svelte';
  import { t } from '../ui/words';
  import { watchCluster } from './clusterState.svelte';
  import { close, dialog, open, openLazily } from './dialogs.svelte';
  import Keys from './Keys.svelte';
  import { press } from './keys';
  import Failures from './Failures.svelte';
  import { PAGES, type PageProperties } from './pages';
  import { place } from './place.svelte';
  import Tree from './Tree.svelte';

  const { session }: { session: Session } = $props();

  const resources = live<Resource[]>(() => '/cluster/resources', 3);
  const route = $derived(place());
  const page = $derived(Object.hasOwn(PAGES, route.page) ? PAGES[route.page] : undefined);
  const tab = $derived(page?.under ?? route.page);
  const tabs = $derived(Object.entries(PAGES).flatMap(([id, { label, allowed }]) => (label && (allowed?.() ?? true) ? [{ id, label: label(), key: id === 'tasks' ? 't' : undefined }] : [])));
  onMount(follow);
  watchCluster(resources);
  $effect(() => see((resources.data ?? []) as Measured[], resources.at));

  const title = $derived(tabs.find(({ id }) => id === tab)?.label ?? route.id);
</script>

<svelte:window onkeydown={event => press(event, () => open(Keys, {}))} />
<svelte:head><title>{title} - {session.cluster || 'Quorate'}</title></svelte:head>

<div class="shell">
  <header class="top">
    <a class="brand" href="#/"><img src="/console/mark.svg" width="24" height="24" alt="" /> Quorate</a>
    <span class="state cut">{session.cluster}</span>
    <span class="room"></span>
    {#if resources.error}<span class="warn cut" role="status" title={resources.error.message}><Icon shape="warn" /> {t('no connection')}</span>{/if}
    {#if may('VM.Allocate')}<button class="button" disabled={!resources.data} onclick={() => openLazily(() => import('../guests/CreateGuest.svelte'), { resources })}><Icon shape="add" /><span class="wordy">{t('Create VM')}</span></button>{/if}
    <span class="dim cut not-phone">{session.user}</span>
    <button class="button is-quiet" onclick={signOut}>{t('Sign out')}</button>
  </header>
  <Tree {resources} shown={['guest', 'console', 'node', 'shell', 'storage'].includes(route.page) ? route.id : ''} />
  {#if !page || page.label || page.under}<Tabs base="" {tabs} current={tab} label={t('Pages')} />{/if}
  {#key route.page + route.id}
    <main class="page">
      {#if page}
        <Lazy load={page.load as Loader<PageProperties>} properties={{ resources, id: route.id, tab: route.tab, query: route.query }} />
      {:else}
        <p class="empty">{t('Page not found.')} <a href="#/">{t('Overview')}</a></p>
      {/if}
    </main>
  {/key}
  <Drawer {resources} />
  <Failures />
  {#if dialog()}
    {@const { component: Shown, properties } = dialog()!}
    <Shown {...properties} {close} />
  {/if}
</div>
