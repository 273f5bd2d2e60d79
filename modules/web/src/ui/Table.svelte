<script lang="ts" generics="Row">
  // A list of things of one kind: sortable, with chosen columns and CSV export.
  import type { Snippet } from 'svelte';
  import type { Choice } from './choice';
  import { csv, sorted, type Column } from './columns';
  import { download } from './download';
  import Menu from './Menu.svelte';
  import { preference } from './preference.svelte';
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
  }

  const { name, label, rows, key, columns, cells = {}, actions }: Properties = $props();

  // svelte-ignore state_referenced_locally
  const view = preference<{ by?: string; descending?: boolean; shown?: Record<string, boolean> }>(`table-${name}`, {});

  const isShown = (column: Column<Row>) => view.value.shown?.[column.id] ?? !column.optional;
  const shown = $derived(columns.filter((column, index) => index === 0 || isShown(column)));
  const ordered = $derived(sorted(rows, columns.find(column => column.id === view.value.by), view.value.descending ?? false));

  function sortBy(id: string) {
    view.value = { ...view.value, by: id, descending: view.value.by === id && !view.value.descending };
  }

  function toggle(column: Column<Row>) {
    view.value = { ...view.value, shown: { ...view.value.shown, [column.id]: !isShown(column) } };
  }

  const choices = $derived<Choice[]>([
    ...columns.slice(1).map(column => ({ label: column.label, checked: isShown(column), run: () => toggle(column) })),
    { label: t('Export as CSV'), run: () => download(`${name}.csv`, 'text/csv', csv(ordered, shown)) },
  ]);
</script>

<table class="table" aria-label={label}>
  <thead>
    <tr>
      {#each shown as column (column.id)}
        <th class:right={column.right} aria-sort={view.value.by === column.id ? (view.value.descending ? 'descending' : 'ascending') : undefined}><button class="sort" onclick={() => sortBy(column.id)}>{column.label}</button></th>
      {/each}
      <th class="right"><Menu quiet label={t('Columns')} about={label} {choices} /></th>
    </tr>
  </thead>
  <tbody>
    {#each ordered as row (key(row))}
      {@const menu = actions?.(row) ?? []}
      <tr>
        {#each shown as column, index (column.id)}
          {@const cell = cells[column.id]}
          {@const text = column.text(row)}
          <td class:right={column.right} data-label={index > 0 && text ? column.label : undefined}>{#if cell}{@render cell(row)}{:else}{text}{/if}</td>
        {/each}
        <td class="right act">{#if menu.length}<Menu quiet label={t('Actions')} about={columns[0].text(row)} choices={menu} />{/if}</td>
      </tr>
    {/each}
  </tbody>
</table>
