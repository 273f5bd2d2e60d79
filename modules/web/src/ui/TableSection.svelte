<script lang="ts" generics="Row">
  // A section with one list: its loading, error and empty states, and the buttons beside its heading.
  import type { Snippet } from 'svelte';
  import type { Answer } from '../api/live.svelte';
  import Awaited from './Awaited.svelte';
  import type { Choice } from './choice';
  import type { Column } from './columns';
  import Section from './Section.svelte';
  import Table from './Table.svelte';

  interface Properties {
    name: string;
    title: string;
    /** A sentence below the heading. */
    about?: string;
    of: Answer<unknown>;
    rows: Row[] | undefined;
    key: (row: Row) => string;
    columns: Column<Row>[];
    cells?: Record<string, Snippet<[Row]>>;
    actions?: (row: Row) => Choice[];
    fixedOrder?: boolean;
    dropped?: (row: Row, onto: Row) => void;
    /** What to say if there are no rows. */
    empty: string;
    buttons?: Choice[];
    /** Whether the first button is the primary one. */
    primary?: boolean;
    /** Above the list. */
    children?: Snippet;
  }

  const {
    name,
    title,
    about,
    of,
    rows = [],
    key,
    columns,
    cells,
    actions,
    fixedOrder,
    dropped,
    empty,
    buttons = [],
    primary = true,
    children,
  }: Properties = $props();
</script>

{#snippet end()}
  <span class="buttons">
    {#each buttons as button, index (button.label)}<button class={['button', { 'is-main': primary && index === 0 }]} onclick={button.run}>
        {button.label}
      </button>{/each}
  </span>
{/snippet}

<Section {title} {end}>
  {#if about}<p class="none dim">{about}</p>{/if}
  {@render children?.()}
  <Awaited {of} rows={2} />
  {#if rows.length}
    <Table {name} label={title} {rows} {key} {columns} {cells} {actions} {fixedOrder} {dropped} />
  {:else if of.data !== undefined && !of.error}
    <p class="none dim">{empty}</p>
  {/if}
</Section>

<style>
  .buttons {
    display: flex;
    flex-wrap: wrap;
    justify-content: end;
    gap: var(--s-2);
    font-size: var(--t-m);
  }
  .none {
    padding-block: var(--s-3);
  }
</style>
