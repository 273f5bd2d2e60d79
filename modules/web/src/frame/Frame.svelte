<script lang="ts">
  // The frame around every page: user, routing and error messages.
  import { onMount } from 'svelte';
  import AccessPage from '../access/AccessPage.svelte';
  import { follow } from '../api/changes';
  import { live } from '../api/live.svelte';
  import { may, signOut, type Session } from '../api/session.svelte';
  import BackupPage from '../backup/BackupPage.svelte';
  import CephPage from '../ceph/CephPage.svelte';
  import type { Measured } from '../charts/samples';
  import { see } from '../charts/seen.svelte';
  import ConsolePage from '../console/ConsolePage.svelte';
  import ShellPage from '../console/ShellPage.svelte';
  import type { Resource } from '../guests/guests';
  import CreateGuest from '../guests/CreateGuest.svelte';
  import GuestList from '../guests/GuestList.svelte';
  import GuestPage from '../guests/GuestPage.svelte';
  import HaPage from '../ha/HaPage.svelte';
  import IncidentPage from '../incidents/IncidentPage.svelte';
  import Incidents from '../incidents/Incidents.svelte';
  import NodePage from '../nodes/NodePage.svelte';
  import OptionsPage from '../options/OptionsPage.svelte';
  import Overview from '../overview/Overview.svelte';
  import WhatIf from '../overview/WhatIf.svelte';
  import ReplicationPage from '../replication/ReplicationPage.svelte';
  import StorageList from '../storage/StorageList.svelte';
  import StoragePage from '../storage/StoragePage.svelte';
  import Drawer from '../tasks/Drawer.svelte';
  import TaskPage from '../tasks/TaskPage.svelte';
  import Tasks from '../tasks/Tasks.svelte';
  import Icon from '../ui/Icon.svelte';
  import { t } from '../ui/words';
  import { close, dialog, open } from './dialogs.svelte';
  import Keys from './Keys.svelte';
  import { press } from './keys';
  import Messages from './Messages.svelte';
  import { place } from './place.svelte';
  import Tree from './Tree.svelte';

  const { session }: { session: Session } = $props();

  const TABS = [
    ['', t('Overview')],
    ['what-if', t('What if')],
    ['incidents', t('Incidents')],
    ['guests', t('Guests')],
    ['ha', t('High availability')],
    ['storage', t('Storage')],
    ['ceph', 'Ceph'],
    ['backup', t('Backup')],
    ['replication', t('Replication')],
    ['access', t('Access')],
    ['options', t('Options')],
    ['tasks', t('Tasks')],
  ];

  /** A tab is also highlighted for its subpages. */
  const TAB_OF: Record<string, string> = { incident: 'incidents', guest: 'guests', console: 'guests', task: 'tasks' };

  const resources = live<Resource[]>(() => '/cluster/resources', 3);
  const route = $derived(place());
  const tab = $derived(TAB_OF[route.page] ?? route.page);
  onMount(follow);
  $effect(() => see((resources.data ?? []) as Measured[], resources.at));

  /** On a phone not all tabs are seen at once. */
  function reveal(bar: HTMLElement, page: string) {
    bar.querySelector(`[href="#/${page}"]`)?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
  }

  const title = $derived(TABS.find(([page]) => page === tab)?.[1] ?? 'Quorate');
</script>

<svelte:window onkeydown={event => press(event, () => open(Keys, {}))} />
<svelte:head><title>{title} - {session.cluster || 'Quorate'}</title></svelte:head>

<div class="shell">
  <header class="top">
    <a class="brand" href="#/"><img src="/console/mark.svg" width="24" height="24" alt="" /> Quorate</a>
    <span class="state cut">{session.cluster}</span>
    <span class="room"></span>
    {#if resources.error}<span class="warn cut" role="status" title={resources.error.message}><Icon shape="warn" /> {t('no connection')}</span>{/if}
    {#if may('VM.Allocate')}<button class="button" disabled={!resources.data} onclick={() => open(CreateGuest, { resources })}><Icon shape="add" /><span class="wordy">{t('Create VM')}</span></button>{/if}
    <span class="dim cut not-phone">{session.user}</span>
    <button class="button is-quiet" onclick={signOut}>{t('Sign out')}</button>
  </header>
  <Tree {resources} shown={['guest', 'console', 'node', 'shell', 'storage'].includes(route.page) ? route.id : ''} />
  <nav class="tabs" aria-label={t('Pages')} {@attach bar => reveal(bar, tab)}>
    {#each TABS as [page, name] (page)}<a href="#/{page}" data-key={page === 'tasks' ? 't' : undefined} aria-current={page === tab ? 'page' : undefined}>{name}</a>{/each}
  </nav>
  {#key route.page + route.id}
    <main class="page">
      {#if route.page === ''}
        <Overview {resources} />
      {:else if route.page === 'what-if'}
        <WhatIf {resources} query={route.query} />
      {:else if route.page === 'incidents'}
        <Incidents />
      {:else if route.page === 'incident'}
        <IncidentPage {resources} id={route.id} query={route.query} />
      {:else if route.page === 'guests'}
        <GuestList {resources} query={route.query} />
      {:else if route.page === 'guest'}
        <GuestPage {resources} id={route.id} />
      {:else if route.page === 'console'}
        <ConsolePage {resources} id={route.id} query={route.query} />
      {:else if route.page === 'shell'}
        <ShellPage {resources} id={route.id} />
      {:else if route.page === 'node'}
        <NodePage {resources} id={route.id} />
      {:else if route.page === 'ha'}
        <HaPage {resources} />
      {:else if route.page === 'storage' && route.id}
        <StoragePage {resources} id={route.id} query={route.query} />
      {:else if route.page === 'storage'}
        <StorageList {resources} />
      {:else if route.page === 'ceph'}
        <CephPage {resources} />
      {:else if route.page === 'backup'}
        <BackupPage {resources} />
      {:else if route.page === 'replication'}
        <ReplicationPage {resources} />
      {:else if route.page === 'access'}
        <AccessPage />
      {:else if route.page === 'options'}
        <OptionsPage />
      {:else if route.page === 'tasks'}
        <Tasks {resources} query={route.query} />
      {:else if route.page === 'task'}
        <TaskPage {resources} upid={route.id} />
      {:else}
        <p class="empty">{t('Page not found.')} <a href="#/">{t('Overview')}</a></p>
      {/if}
    </main>
  {/key}
  <Drawer {resources} />
  <Messages />
  {#if dialog()}
    {@const { component: Shown, properties } = dialog()!}
    <Shown {...properties} {close} />
  {/if}
</div>
