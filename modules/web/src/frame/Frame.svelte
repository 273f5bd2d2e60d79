<script lang="ts">
  // The frame around every page, and the choice of the page.
  import { onMount, untrack } from 'svelte';
  import { live, overdueData, refreshingData } from '../api/live.svelte';
  import { observeWrites, refreshPermissions, type Session } from '../api/session.svelte';
  import type { Measured } from '../charts/samples';
  import { see } from '../charts/seen.svelte';
  import type { Resource } from '../guests/guests';
  import Drawer from '../tasks/Drawer.svelte';
  import { ticking } from '../ui/clock';
  import Icon from '../ui/Icon.svelte';
  import Lazy, { type Loader } from '../ui/Lazy.svelte';
  import { duration } from '../ui/units';
  import { t } from '../ui/words';
  import Banner from './Banner.svelte';
  import { watchCluster } from './clusterState.svelte';
  import { close, dialog, open } from './dialogs.svelte';
  import Failures from './Failures.svelte';
  import Header from './Header.svelte';
  import Keys from './Keys.svelte';
  import { press } from './keys';
  import { expireMessages, messages } from './messages.svelte';
  import Navigation from './Navigation.svelte';
  import { audits, PAGES, type PageProperties } from './pages';
  import { place, refine } from './place.svelte';
  import { subjectOf } from './title';
  import Tree from './Tree.svelte';
  import { treeWidth } from './TreeEdge.svelte';

  const { session }: { session: Session } = $props();

  /** What the frame itself polls; its parts show the age of that. */
  const OWN = /^\/cluster\/(?:resources|status|tasks|quorate\/health)$/;

  const resources = live<Resource[]>(() => '/cluster/resources', 3);
  watchCluster(resources);
  onMount(expireMessages);
  $effect(() => see((resources.data ?? []) as Measured[], resources.at));

  // A guest that is created in a pool, or moved to one, changes the user's permissions.
  const pooled = $derived(resources.data?.flatMap(row => ('vmid' in row && row.pool ? [`${row.vmid} ${row.pool}`] : [])).join());
  $effect(() => void (pooled && untrack(refreshPermissions)));
  onMount(() => observeWrites(path => () => /^\/(?:access|pools)/.test(path) && refreshPermissions()));

  const route = $derived(place());
  const page = $derived(Object.hasOwn(PAGES, route.page) ? PAGES[route.page] : undefined);
  const tab = $derived(page?.under ?? route.page);
  const forbidden = $derived(page !== undefined && PAGES[tab].allowed === audits && !audits());
  $effect.pre(() => {
    if (forbidden && route.page === '') {
      refine('guests', {});
    }
  });

  const subject = $derived(page ? subjectOf(route, resources.data, PAGES[tab].label?.()) : t('Page not found.'));
  const oldest = $derived(
    Math.min(
      ...overdueData()
        .filter(({ path, refreshing }) => !OWN.test(path) && !refreshing)
        .map(({ at }) => at),
    ),
  );
  const cached = $derived(refreshingData());
  let browsing = $state(false);
</script>

<svelte:window onkeydown={event => press(event, () => open(Keys, {}))} onhashchange={() => (browsing = false)} />
<svelte:head><title>{subject} - {session.cluster || 'Quorate'}</title></svelte:head>

<div class={['shell', { 'is-browsing': browsing, 'is-outdated': resources.stale }]} style:--tree="{treeWidth()}px">
  <Header {session} {resources} bind:browsing />
  <Tree {resources} name={session.cluster} bind:browsing />
  <Banner {resources} />
  {#if !page || page.label || page.under}<Navigation current={tab} />{/if}
  <Failures failures={messages()} />
  {#key `${route.page}/${route.id}`}
    <main class={['page', { 'is-stale': resources.stale || cached.some(each => each.stale) }]}>
      {#if Number.isFinite(oldest)}
        <p class="stale-note is-general">
          <Icon shape="warn" tone="warn" />
          {t('Some values on this page are {age} old.', { age: duration((ticking() - oldest) / 1000) })}
          {t('The node is slow to respond.')}
        </p>
      {/if}
      {#if !page}
        <div class="head"><h1>{subject}</h1></div>
        <p><a href="#/">{t('Go to the start page')}</a></p>
      {:else if forbidden}
        <div class="head"><h1>{subject}</h1></div>
        <p>{t('Permission denied: you need the privilege {names} on {path}.', { names: 'Sys.Audit', path: '/' })}</p>
      {:else}
        <Lazy load={page.load as Loader<PageProperties>} properties={{ resources, id: route.id, tab: route.tab, query: route.query }} />
      {/if}
    </main>
  {/key}
  {#if cached.length}<p class="refreshing" role="status">
      <Icon shape="busy" />
      {t('Refreshing values that are {age} old…', {
        age: duration(Math.max(1, (ticking() - Math.min(...cached.map(({ at }) => at))) / 1000)),
      })}
    </p>{/if}
  <Drawer {resources} />
  {#if dialog()}
    {const { component: Shown, properties } = $derived(dialog()!)}
    <Shown {...properties} {close} />
  {/if}
</div>

<style>
  /* above the page, so that nothing moves; a quick answer arrives before it appears */
  .refreshing {
    grid-area: page;
    place-self: start center;
    z-index: 2;
    padding: 0 var(--s-3);
    border: 1px solid var(--warn-line);
    background: var(--warn-ground);
    pointer-events: none;
    animation: appear 0.2s step-end;
  }
  @keyframes appear {
    from {
      opacity: 0;
    }
  }
</style>
