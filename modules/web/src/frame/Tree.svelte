<script lang="ts">
  // The resource tree: guests by node, pool or tag. Only visible rows are rendered.
  import { tick } from 'svelte';
  import type { Answer } from '../api/live.svelte';
  import { find, guestsIn, nodesIn, sign, type Guest, type Resource } from '../guests/guests';
  import { every } from '../guests/actions';
  import { placesIn } from '../storage/storages';
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';
  import Popup from '../ui/Popup.svelte';
  import { n, t } from '../ui/words';
  import { isRoomy, keepFolded, keepView, keptFolded, keptView, rowsOf, setRoomy, showDensity, type View } from './tree';

  /** Rows drawn above and below those that are seen, so that scrolling shows no gap. */
  const SPARE = 12;

  /** `shown` is the guest or node whose page is open. */
  const { resources, shown }: { resources: Answer<Resource[]>; shown: string } = $props();

  let wanted = $state('');
  let box = $state<HTMLElement>();
  let top = $state(0);
  let height = $state(800);

  /** Larger on touch screens and in the comfortable density. */
  const measured = () => parseFloat(getComputedStyle(document.documentElement).getPropertyValue('--row')) || 26;

  showDensity();
  let rowHeight = $state(measured());
  let view = $state(keptView());
  let folded = $state.raw<ReadonlySet<string>>(keptFolded());

  // Search results are shown even in collapsed folders.
  const rows = $derived(rowsOf(view, nodesIn(resources.data), find(guestsIn(resources.data), wanted), wanted ? undefined : folded, view === 'kind' && !wanted ? placesIn(resources.data) : []));
  const first = $derived(Math.max(0, Math.floor(top / rowHeight) - SPARE));
  const drawn = $derived(rows.slice(first, first + Math.ceil(height / rowHeight) + 2 * SPARE));

  function arrange(wish: View) {
    view = wish;
    keepView(wish);
  }

  function fold(keys: Iterable<string>) {
    folded = new Set(keys);
    keepFolded(folded);
  }

  const toggle = (key: string) => fold(folded.has(key) ? [...folded].filter(each => each !== key) : [...folded, key]);

  const views = $derived([
    { label: t('By node'), run: () => arrange('node') },
    { label: t('By type'), run: () => arrange('kind') },
    { label: t('By pool'), run: () => arrange('pool') },
    { label: t('By tag'), run: () => arrange('tag') },
    { label: t('Guests only'), run: () => arrange('none') },
    folded.size ? { label: t('Expand all'), run: () => fold([]) } : { label: t('Collapse all'), run: () => fold(rows.filter(row => 'node' in row || 'group' in row).map(row => row.key)) },
    {
      label: t('Toggle row density'),
      run: () => {
        setRoomy(!isRoomy());
        rowHeight = measured();
      },
    },
  ]);

  async function walk(event: KeyboardEvent) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    const here = document.activeElement as HTMLElement;
    const group = rows[Number(here.dataset.index ?? -1)];
    if (group && ('node' in group || 'group' in group) && folded.has(group.key) === (event.key === 'ArrowRight') && /^Arrow(?:Left|Right)$/.test(event.key)) {
      event.preventDefault();
      toggle(group.key);
    }
    if (!step || !box) {
      return;
    }
    event.preventDefault();
    const index = (here.dataset.index ? Number(here.dataset.index) : -1) + step;
    if (index < 0) {
      document.getElementById('find')?.focus();
    } else if (index < rows.length) {
      if ((index + 1) * rowHeight > box.scrollTop + box.clientHeight) {
        box.scrollTop = (index + 1) * rowHeight - box.clientHeight;
      } else if (index * rowHeight < box.scrollTop) {
        box.scrollTop = index * rowHeight;
      }
      top = box.scrollTop;
      await tick();
      box.querySelector<HTMLElement>(`[data-index="${index}"]`)?.focus();
    }
  }

  let pointed = $state.raw<Guest>();
  let point = new DOMRect();
  let open = $state(false);

  /** Opens a guest's context menu at the pointer or the focus. */
  function menu(event: MouseEvent, guest: Guest) {
    event.preventDefault();
    const row = (event.currentTarget as HTMLElement).getBoundingClientRect();
    point = event.clientX ? new DOMRect(event.clientX, event.clientY) : new DOMRect(row.left + row.height, row.bottom);
    pointed = guest;
    const show = () => document.getElementById('pointed')?.showPopover();
    if (event.buttons) {
      // Browsers close open popovers when the button is released.
      addEventListener('pointerup', () => setTimeout(show), { once: true });
    } else {
      show();
    }
  }
</script>

{#snippet twist(key: string, name: string)}
  <button class="twist" class:is-folded={folded.has(key) && !wanted} tabindex="-1" aria-expanded={!folded.has(key) || wanted !== ''} aria-label={t('Guests of {name}', { name })} onclick={() => toggle(key)}><Icon shape="down" /></button>
{/snippet}

<!-- svelte-ignore a11y_no_noninteractive_element_interactions -->
<nav class="tree" aria-label={t('Nodes and guests')} onkeydown={walk}>
  <div class="find"><input class="input" id="find" type="search" placeholder={t('Search (press /)')} aria-label={t('Search the tree')} bind:value={wanted} /><Menu label={t('View')} quiet choices={views} /></div>
  <div class="rows" bind:this={box} bind:clientHeight={height} onscroll={() => (top = box?.scrollTop ?? 0)}>
    <div class="all" style:--rows={rows.length} style:--first={first}>
      {#each drawn as row, offset (row.key)}
        {#if 'node' in row}
          {@const online = row.node.status === 'online'}
          <div class="group">
            {#if !row.alone}{@render twist(row.key, row.node.node)}{/if}
            <a class="row {row.alone ? 'guest' : 'node'}" class:is-off={!online} href="#/node/{row.node.node}" data-index={first + offset} aria-current={row.node.node === shown ? 'page' : undefined}>
              <Icon shape="node" word={online ? t('online') : t('offline')} /><span class="cut">{row.node.node}</span>
              <span class="end">{online ? n(row.running, '{n} running', '{n} running') : t('offline')}</span>
            </a>
          </div>
        {:else if 'group' in row}
          <div class="group">
            {@render twist(row.key, row.group)}
            <div class="row node" data-index={first + offset} tabindex="-1"><span class="cut" title={row.group}>{row.group}</span>{#if row.running >= 0}<span class="end">{n(row.running, '{n} running', '{n} running')}</span>{/if}</div>
          </div>
        {:else if 'place' in row}
          {@const silent = row.place.rows.some(each => each.status !== 'available')}
          <a class="row guest" class:is-off={silent} href="#/storage/{row.place.name}" title={row.place.name} data-index={first + offset} aria-current={row.place.name === shown ? 'page' : undefined}>
            <Icon shape={silent ? 'warn' : 'ok'} tone={silent ? 'warn' : 'ok'} word={silent ? t('unreachable') : t('available')} /><span class="cut">{row.place.name}</span>
          </a>
        {:else}
          {@const { guest } = row}
          {@const { shape, tone, word } = sign(guest)}
          <a class="row guest" class:is-off={guest.status !== 'running'} href="#/guest/{guest.vmid}" title={guest.name} data-index={first + offset} oncontextmenu={event => menu(event, guest)} aria-current={String(guest.vmid) === shown ? 'page' : undefined}>
            <Icon {shape} {tone} {word} /><span class="id">{guest.vmid}</span><span class="cut">{guest.name}</span>
          </a>
        {/if}
      {/each}
    </div>
  </div>
</nav>
<Popup id="pointed" choices={pointed ? every(pointed) : []} bind:open place={() => point} />
