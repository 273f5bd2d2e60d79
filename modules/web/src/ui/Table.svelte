<script lang="ts" generics="Row">
  // A list of things of one kind: sortable, with chosen columns, selection and CSV export.
  // Of a long list, only the rows near the viewport are drawn.
  import { untrack, type Snippet } from 'svelte';
  import type { HTMLAttributes } from 'svelte/elements';
  import { MediaQuery, SvelteMap, type SvelteSet } from 'svelte/reactivity';
  import type { Choice } from './choice';
  import { csv, sorted, type Column } from './columns';
  import { download } from './download';
  import Menu from './Menu.svelte';
  import { preference } from './preference.svelte';
  import { offsetsOf, rowsBetween } from './rowWindow';
  import { isDate } from './units';
  import { t } from './words';

  interface Properties {
    /** Names the exported file and the remembered choices. */
    name: string;
    /** The accessible name. */
    label: string;
    rows: Row[];
    key: (row: Row) => string;
    columns: Column<Row>[];
    /** Markup for the cells of some columns, by their ID; the others show their text. */
    cells?: Record<string, Snippet<[Row]>>;
    /** The row's menu, which is named after the first column. */
    actions?: (row: Row) => Choice[];
    /** The keys of the selected rows. With it, each row has a checkbox. */
    selected?: SvelteSet<string>;
    /** The order of the rows has a meaning, so they cannot be sorted. */
    fixedOrder?: boolean;
    /** With it, a row can be dragged onto another. Its menu must offer the move too. */
    dropped?: (row: Row, onto: Row) => void;
    /** Told the rows near the viewport and the IDs of the shown columns; may return what to do before the next call. */
    inView?: (rows: Row[], columns: string[]) => (() => void) | undefined;
  }

  const { name, label, rows, key, columns, cells = {}, actions, selected, fixedOrder, dropped, inView }: Properties = $props();

  /** Up to this many rows are all drawn, so that the browser's search finds them. */
  const WHOLE_MAX = 100;
  const MARGIN_PX = 200;
  /** The drawn rows change in steps, so that most frames of a scroll need no layout. */
  const STEP_PX = 200;
  /** Longer than an IPv4 network and its comma. */
  const LONG_WORD = /\S{20}/;

  // svelte-ignore state_referenced_locally
  const view = preference<{ by?: string; descending?: boolean; shown?: Record<string, boolean> }>(`table-${name}`, {});
  const phone = new MediaQuery('(max-width: 719px)');

  const isShown = (column: Column<Row>) => view.value.shown?.[column.id] ?? !column.optional;
  const shown = $derived(columns.filter((column, index) => index === 0 || isShown(column)));
  const shownIds = $derived(shown.map(column => column.id).join());
  const complete = $derived(shown.filter(column => !column.partial));
  const ordered = $derived(
    sorted(
      rows,
      columns.find(column => column.id === view.value.by),
      view.value.descending ?? false,
    ),
  );
  const count = $derived(selected?.size ? rows.filter(row => selected.has(key(row))).length : 0);

  let head: HTMLElement;
  let body: HTMLElement;
  /** The height of most rows, and by key of those that were seen to differ. */
  let usualPx = $state(34);
  const unusual = new SvelteMap<string, number>();
  /** The viewport's edges, from the top of the list. */
  let topPx = $state(0);
  let bottomPx = $state(innerHeight);

  const long = $derived(rows.length > WHOLE_MAX);
  const tracked = $derived(long || inView !== undefined);
  const offsets = $derived(offsetsOf(tracked ? ordered.map(row => unusual.get(key(row)) ?? usualPx) : []));
  const { first, end } = $derived(rowsBetween(offsets, topPx - MARGIN_PX, bottomPx + MARGIN_PX));
  const near = $derived(ordered.slice(first, end));
  const drawn = $derived(long ? near : ordered);

  function locate() {
    if (tracked) {
      topPx = Math.floor(-body.getBoundingClientRect().top / STEP_PX) * STEP_PX;
      bottomPx = topPx + STEP_PX + innerHeight;
    }
  }

  // Reports after layout, so that measuring forces none.
  const sizes = new ResizeObserver(entries => {
    for (const { target, borderBoxSize } of entries.filter(entry => entry.target.isConnected)) {
      const [id, height] = [(target as HTMLElement).dataset.row ?? '', borderBoxSize[0].blockSize];
      requestAnimationFrame(() => (Math.abs(height - usualPx) < 0.1 ? unusual.delete(id) : unusual.set(id, height)));
    }
  });

  function measure(row: HTMLElement) {
    sizes.observe(row);
    return () => sizes.unobserve(row);
  }

  /** Takes the usual height from the drawn rows, and fixes the columns' widths, which would otherwise change while scrolling. */
  function settle() {
    const titles = [...head.querySelectorAll('th')];
    titles.forEach(title => (title.style.inlineSize = ''));
    if (tracked) {
      const widths = titles.map(title => (100 * title.offsetWidth) / head.offsetWidth);
      const heights = [...body.querySelectorAll('[data-row]')].map(row => row.getBoundingClientRect().height).sort((a, b) => a - b);
      usualPx = heights[Math.floor(heights.length / 2)] || usualPx;
      titles.forEach((title, index) => (title.style.inlineSize = long && !phone.current ? `${widths[index]}%` : ''));
      locate();
    }
  }

  $effect(() => {
    void [shownIds, long, phone.current];
    untrack(settle);
  });

  $effect(() => inView?.(near, shownIds.split(',')));

  /** Not on one of the row's controls, and not the end of selecting its text. */
  const isPlainClick = (event: MouseEvent) =>
    !event.composedPath().some(part => part instanceof Element && part.matches('a, button, input, label, select, summary, [popover]')) &&
    !getSelection()?.toString();

  /** The row that is being dragged, as it was when the drag began. */
  let dragged: Row | undefined;

  const dragging = (row: Row): HTMLAttributes<HTMLElement> => ({
    draggable: true,
    ondragstart: () => (dragged = row),
    ondragend: () => (dragged = undefined),
    ondragover: event => dragged && key(dragged) !== key(row) && event.preventDefault(),
    ondrop: () => dragged && dropped?.(dragged, row),
  });

  function sortBy(id: string) {
    view.value = { ...view.value, by: id, descending: view.value.by === id && !view.value.descending };
  }

  function toggle(column: Column<Row>) {
    view.value = { ...view.value, shown: { ...view.value.shown, [column.id]: !isShown(column) } };
  }

  function select(some: Row[], on: boolean) {
    some.forEach(row => (on ? selected?.add(key(row)) : selected?.delete(key(row))));
  }

  const choices = $derived<Choice[]>([
    ...columns.slice(1).map(column => ({ label: column.label, checked: isShown(column), run: () => toggle(column) })),
    {
      label: t('Export as CSV'),
      run: () =>
        download(
          `${name}.csv`,
          'text/csv',
          csv(
            ordered,
            columns.filter(column => column.exported || complete.includes(column)),
          ),
        ),
    },
  ]);
  const orders = $derived<Choice[]>(
    complete.map(column => ({ label: column.label, checked: view.value.by === column.id, run: () => sortBy(column.id) })),
  );
</script>

<svelte:window onscrollcapture={locate} onresize={locate} />

{#snippet gap(px: number)}{#if long && px > 0}<tr class="gap" aria-hidden="true" style:block-size="{px}px"></tr>{/if}{/snippet}

<table class={['table', { selectable: selected }]} aria-label={label} aria-rowcount={long ? rows.length + 1 : undefined}>
  <thead bind:this={head}>
    <tr aria-rowindex={long ? 1 : undefined}>
      {#each shown as column, index (column.id)}
        <th
          class={{ right: column.right }}
          aria-sort={view.value.by === column.id ? (view.value.descending ? 'descending' : 'ascending') : undefined}
        >
          {#if selected && index === 0}
            <input
              type="checkbox"
              aria-label={t('Select all')}
              checked={count > 0 && count === rows.length}
              indeterminate={count > 0 && count < rows.length}
              onchange={event => select(rows, event.currentTarget.checked)}
            />
          {/if}
          {#if column.partial || fixedOrder}{column.label}{:else}<button class="sort" onclick={() => sortBy(column.id)}>
              {column.label}
            </button>{/if}
        </th>
      {/each}
      <th class="right">
        {#if phone.current && !fixedOrder}<Menu quiet label={t('Sort')} about={label} choices={orders} />&emsp;{/if}<Menu
          quiet
          label={t('Columns')}
          about={label}
          {choices}
        />
      </th>
    </tr>
  </thead>
  <tbody bind:this={body}>
    {@render gap(offsets[first])}
    {#each drawn as row, position (key(row))}
      {const menu = $derived(actions?.(row) ?? [])}
      {const edit = $derived(menu.find(choice => choice.label === t('Edit…') && !choice.disabled))}
      <tr
        data-row={key(row)}
        class={{ editable: edit }}
        onclick={event => isPlainClick(event) && edit?.run?.()}
        aria-rowindex={long ? first + position + 2 : undefined}
        {...dropped && dragging(row)}
        {@attach tracked && measure}
      >
        {#each shown as column, index (column.id)}
          {const cell = $derived(cells[column.id])}
          {const text = $derived(column.text(row))}
          <td
            class={{ right: column.right, breaks: column.breaks && LONG_WORD.test(text), nowrap: isDate(text) }}
            data-label={index > 0 && text ? column.label : undefined}
          >
            {#if selected && index === 0}<input
                type="checkbox"
                aria-label={t('Select {name}', { name: text })}
                checked={selected.has(key(row))}
                onchange={event => select([row], event.currentTarget.checked)}
              />{/if}{#if cell}{@render cell(row)}{:else}{text}{/if}
          </td>
        {/each}
        <td class="right act">
          {#if menu.length}<Menu quiet label={t('Actions')} about={columns[0].text(row)} choices={menu} />{/if}
        </td>
      </tr>
    {/each}
    {@render gap(offsets[offsets.length - 1] - offsets[end])}
  </tbody>
</table>

<style>
  .table tr.gap {
    padding: 0;
    border: 0;
    overflow-anchor: none;
  }
  .editable {
    cursor: pointer;
  }
  .breaks {
    overflow-wrap: anywhere;
  }
  .act {
    white-space: nowrap;
  }
  @media (min-width: 720px) {
    td:first-child {
      min-inline-size: 7em;
    }
    .selectable td:first-child {
      min-inline-size: 14em;
    }
  }
  /* On a laptop long titles and badges wrap, and columns stand closer. */
  @container page (min-width: 720px) and (max-width: 1080px) {
    .table th:not(:last-child),
    .table :global(.badge) {
      white-space: normal;
    }
    .table :is(th, td):not(:last-child) {
      padding-inline-end: var(--s-3);
    }
  }
  /* The rows become a list; of the head, the first column and the menus remain. */
  @media (max-width: 719px) {
    .table thead {
      display: block;
    }
    .selectable td:first-child {
      flex-basis: 68%;
    }
    .table tr:has(> .act:empty) td:first-child {
      flex-basis: 100%;
    }
    .table thead tr {
      justify-content: space-between;
      padding-block: 0;
    }
    .table th:not(:first-child, :last-child) {
      display: none;
    }
  }
</style>
