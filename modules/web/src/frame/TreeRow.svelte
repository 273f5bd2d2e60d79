<script lang="ts">
  import GuestIcon from '../guests/GuestIcon.svelte';
  import { haWord, tagsOf } from '../guests/guests';
  import Icon from '../ui/Icon.svelte';
  import Tag from '../ui/Tag.svelte';
  import { duration } from '../ui/units';
  import { t } from '../ui/words';
  import { cluster } from './clusterState.svelte';
  import type { Row } from './tree';

  interface Properties {
    row: Row;
    index: number;
    /** Its page is open. */
    current: boolean;
    /** It is the tree's one Tab stop. */
    tabbable: boolean;
    toggle: () => void;
    menu: (event: MouseEvent) => void;
  }

  const { row, index, current, tabbable, toggle, menu }: Properties = $props();

  const TAGS_SHOWN = 3;

  const { guest, node, storage } = $derived(row);
  const off = $derived(!!node?.unresponsive || !['running', 'online', 'available', undefined].includes((guest ?? node ?? storage)?.status));
  const common = $derived({ 'data-index': index, tabindex: tabbable ? 0 : -1, 'aria-expanded': row.expanded });
</script>

{#snippet content()}
  {#if guest}
    <GuestIcon {guest} /><span class="id">{guest.vmid}</span>
  {:else if node}
    <Icon shape="node" tone={off ? 'bad' : ''} word={off ? undefined : t('online')} />
  {:else if storage}
    <Icon shape="storage" tone="off" />
  {/if}
  <span class="cut label" title={guest?.tags ? `${row.name} (${tagsOf(guest).join(', ')})` : row.name}>{row.name}</span>
  {#if guest}
    {const ha = $derived(haWord(guest))}
    {const tags = $derived(tagsOf(guest).slice(0, TAGS_SHOWN))}
    <span class="tags">
      {#each tags as name, at (at)}<Tag {name} />{/each}
    </span>
    {#if guest.held !== undefined}<span class="end" aria-hidden="true">{duration(guest.held)}</span>{/if}
    {#if ha}<Icon shape={ha.tone ? 'warn' : 'shield'} tone={ha.tone.replace('is-', '') || 'off'} word={ha.text} />{/if}
  {:else if node && cluster().maintenance.includes(node.node)}
    <Icon shape="wrench" tone="warn" word={t('in maintenance')} />
  {:else if storage && off}
    <Icon shape="warn" tone="warn" word={t('inactive')} />
  {/if}
  {#if row.summary}<span class="end">{row.summary}</span>{/if}
{/snippet}

<div class="line" style:--depth={row.depth}>
  {#if row.expanded !== undefined}
    <button
      class={['twist', { 'is-folded': !row.expanded }]}
      tabindex="-1"
      aria-label={row.expanded ? t('Collapse {name}', { name: row.name }) : t('Expand {name}', { name: row.name })}
      onclick={toggle}
    >
      <Icon shape="down" />
    </button>
  {/if}
  {#if row.href}
    <a class={['row', { 'is-off': off }]} href={row.href} aria-current={current ? 'page' : undefined} oncontextmenu={menu} {...common}>
      {@render content()}
    </a>
  {:else}
    <button class="row" onclick={toggle} {...common}>{@render content()}</button>
  {/if}
</div>

<style>
  .line {
    --indent: calc(var(--depth) * 12px);
    position: relative;
  }
  .row {
    display: flex;
    align-items: center;
    gap: 6px;
    inline-size: 100%;
    block-size: var(--row);
    padding: 0 var(--s-3) 0 calc(var(--indent) + var(--s-5));
    border: 0;
    background: none;
    color: var(--text);
    font: inherit;
    text-decoration: none;
    cursor: pointer;
  }
  .row:hover {
    background: var(--sunken);
  }
  .row[aria-current] {
    background: var(--selected);
    font-weight: 600;
  }
  .row:focus-visible {
    outline-offset: -2px;
  }
  .is-off {
    color: var(--text-2);
  }
  .twist {
    position: absolute;
    inset-block: 0;
    inset-inline-start: var(--indent);
    inline-size: var(--s-5);
    padding: 0;
    border: 0;
    background: none;
    color: var(--text-2);
    cursor: pointer;
  }
  .is-folded :global(.icon) {
    rotate: -90deg;
  }
  .id {
    color: var(--text-2);
    font-variant-numeric: tabular-nums;
    font-weight: 400;
  }
  .label {
    padding-inline-end: 1px;
  }
  /* tags take the room that the name leaves; those that do not fit wrap out of sight */
  .tags {
    display: flex;
    flex: 1 1 0;
    flex-wrap: wrap;
    gap: 2px;
    block-size: 18px;
    overflow: hidden;
  }
  .end {
    margin-inline-start: auto;
    color: var(--text-2);
    font-size: var(--t-s);
    font-weight: 400;
    white-space: nowrap;
  }
</style>
