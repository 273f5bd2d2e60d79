<script lang="ts" generics="Row">
  // A section with one table, its Add button and its loading, empty and error states.
  import type { ComponentProps, Snippet } from 'svelte';
  import type { Answer } from '../api/live.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Section from '../ui/Section.svelte';
  import Table from '../ui/Table.svelte';

  interface Properties extends Pick<ComponentProps<typeof Table<Row>>, 'name' | 'label' | 'rows' | 'key' | 'columns' | 'cells' | 'actions'> {
    /** The response that the rows come from. */
    of: Answer<unknown>;
    empty: string;
    /** False for a user who may not add. */
    add: { label: string; run: () => void } | false;
    /** Above the table. */
    children?: Snippet;
  }

  const { of, empty, add, children, ...table }: Properties = $props();
</script>

{#snippet end()}{#if add}<button class="button" onclick={add.run}>{add.label}</button>{/if}{/snippet}

<Section title={table.label} {end}>
  {@render children?.()}
  <Awaited {of} />
  {#if table.rows.length}
    <Table {...table} />
  {:else if of.data !== undefined && !of.error}
    <p class="empty">{empty}</p>
  {/if}
</Section>
