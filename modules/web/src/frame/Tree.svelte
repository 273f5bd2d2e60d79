<script lang="ts">
  // The resource tree. Only visible rows are rendered, and one of them is a Tab stop.
  import { tick } from 'svelte';
  import type { Answer } from '../api/live.svelte';
  import type { Resource } from '../guests/guests';
  import Menu from '../ui/Menu.svelte';
  import { t } from '../ui/words';
  import { place } from './place.svelte';
  import { keepFolded, keepView, keptFolded, keptView, rowsOf, stepFrom, treeOf, VIEWS, type Row, type View } from './tree';
  import TreeEdge from './TreeEdge.svelte';
  import TreeMenu from './TreeMenu.svelte';
  import TreeRow from './TreeRow.svelte';

  /** Rows drawn above and below those that are seen, so that scrolling shows no gap. */
  const SPARE = 12;

  /** `name` is the cluster's; `browsing` = on a phone, the tree is shown over the page. */
  let { resources, name, browsing = $bindable() }: { resources: Answer<Resource[]>; name: string; browsing: boolean } = $props();

  let search: HTMLElement;
  let box: HTMLElement;
  let menu: TreeMenu;
  let wanted = $state('');
  let top = $state(0);
  let height = $state(800);
  /** It depends on the density and the kind of pointer; 0 while the tree is hidden. */
  let measured = $state(0);
  let view = $state(keptView());
  let folded = $state.raw<ReadonlySet<string>>(keptFolded());
  /** The key of the row that had the focus last. */
  let focused = $state('');

  const root = $derived(resources.data && treeOf(name || t('Datacenter'), view, resources.data, wanted));
  // Search results are shown even in collapsed folders.
  const rows = $derived(root ? rowsOf(root, wanted ? new Set() : folded) : []);
  const rowHeight = $derived(measured || 26);
  const first = $derived(Math.max(0, Math.min(Math.floor(top / rowHeight), rows.length) - SPARE));
  const drawn = $derived(rows.slice(first, first + Math.ceil(height / rowHeight) + 2 * SPARE));
  const stop = $derived(drawn.find(row => row.key === focused) ?? drawn.find(isCurrent) ?? rows[Math.ceil(top / rowHeight)] ?? drawn[0]);

  function isCurrent({ guest, node, storage, depth }: Row) {
    const { page, id, query } = place();
    if (guest) {
      return ['guest', 'console'].includes(page) && id === String(guest.vmid);
    }
    if (node) {
      return ['node', 'shell'].includes(page) && id === node.node;
    }
    return storage
      ? page === 'storage' && id === storage.storage && (query.get('node') ?? storage.node) === storage.node
      : depth === 0 && page === '';
  }

  function arrange(wish: View) {
    view = wish;
    keepView(wish);
  }

  function fold(keys: Iterable<string>) {
    folded = new Set(keys);
    keepFolded(folded);
  }

  const toggle = (key: string) => fold(folded.has(key) ? [...folded].filter(each => each !== key) : [...folded, key]);

  const labels = { node: t('By node'), kind: t('By type'), pool: t('By pool'), tag: t('By tag'), none: t('Guests only') };
  const views = $derived([
    ...VIEWS.map(each => ({ label: labels[each], checked: each === view, run: () => arrange(each) })),
    folded.size
      ? { label: t('Expand all'), run: () => fold([]) }
      : { label: t('Collapse all'), run: () => fold(rows.filter(row => row.depth > 0 && row.expanded).map(row => row.key)) },
  ]);

  async function focus(index: number) {
    box.scrollTop = Math.min(index * rowHeight, Math.max(box.scrollTop, (index + 1) * rowHeight - box.clientHeight));
    top = box.scrollTop;
    await tick();
    (box.querySelector<HTMLElement>(`[data-index="${index}"]`) ?? search).focus();
  }

  const indexOf = (event: Event) => Number((event.target as HTMLElement).dataset.index);

  function walk(event: KeyboardEvent) {
    const row = rows[indexOf(event)];
    const next = row && !event.altKey ? stepFrom(rows, indexOf(event), event.key, Math.floor(height / rowHeight)) : undefined;
    if (next === undefined) {
      return;
    }
    event.preventDefault();
    if (!wanted && event.key === (row.expanded ? 'ArrowLeft' : row.expanded === false && 'ArrowRight')) {
      toggle(row.key);
    } else {
      focus(next);
    }
  }

  function searchKey(event: KeyboardEvent) {
    const hit = wanted.trim() ? rows.findIndex(row => row.hit) : -1;
    if (event.key === 'ArrowDown') {
      event.preventDefault();
      focus(Math.max(0, hit));
    } else if (event.key === 'Enter' && hit >= 0) {
      event.preventDefault();
      location.hash = rows[hit].href ?? '';
      browsing = false;
      focus(hit);
    }
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_element_interactions -->
<nav
  class={['tree', { 'is-browsing': browsing }]}
  aria-label={t('Nodes and guests')}
  onkeydown={event => (event.key === 'Escape' ? (browsing = false) : walk(event))}
  onfocusin={event => (focused = rows[indexOf(event)]?.key ?? focused)}
  onclick={event => (event.target as Element).closest('a') && (browsing = false)}
>
  <div class="find">
    <input
      class="input"
      id="find"
      type="search"
      placeholder={t('Search (press /)')}
      aria-label={t('Search the tree')}
      bind:this={search}
      bind:value={wanted}
      onkeydown={searchKey}
      oninput={() => (box.scrollTop = top = 0)}
    />
    <Menu label={t('View')} quiet choices={views} />
  </div>
  <div class={['rows', { 'is-stale': resources.stale }]} bind:this={box} bind:clientHeight={height} onscroll={() => (top = box.scrollTop)}>
    <div class="all" style:--rows={rows.length} style:--first={first}>
      {#each drawn as row, offset (row.key)}
        <TreeRow
          {row}
          index={first + offset}
          current={isCurrent(row)}
          tabbable={row === stop}
          toggle={() => toggle(row.key)}
          menu={event => menu.show(event, row)}
        />
      {/each}
    </div>
    {#if wanted && rows.length === 1}<p class="none dim" role="status">{t('Nothing matches the search.')}</p>{/if}
  </div>
  <div class="gauge" bind:clientHeight={measured}></div>
  <TreeEdge />
</nav>
<TreeMenu {resources} bind:this={menu} />

<style>
  .tree {
    grid-area: tree;
    position: relative;
    display: flex;
    flex-direction: column;
    min-block-size: 0;
    background: var(--surface);
    border-inline-end: 1px solid var(--line);
  }
  .find {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    padding: var(--s-3) var(--s-3) var(--s-2);
    white-space: nowrap;
  }
  .rows {
    flex: 1;
    overflow: auto;
    overflow-anchor: none;
    padding-block-end: var(--s-3);
    scrollbar-width: thin;
  }
  .all {
    block-size: calc(var(--rows) * var(--row));
    padding-block-start: calc(var(--first) * var(--row));
  }
  .none {
    padding: var(--s-2) var(--s-5);
  }
  .gauge {
    position: absolute;
    block-size: var(--row);
  }

  @media (max-width: 719px) {
    .tree {
      display: none;
      grid-area: 2 / 1 / -1;
      z-index: 3;
      border: 0;
    }
    .is-browsing {
      display: flex;
    }
  }
</style>
