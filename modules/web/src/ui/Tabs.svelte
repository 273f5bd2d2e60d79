<script lang="ts" module>
  import Icon from './Icon.svelte';
  import type { Shape } from './shapes';

  export interface Tab {
    /** The last part of the address; empty for the first tab. */
    id: string;
    label: string;
    /** A single-letter shortcut. */
    key?: string;
    icon?: Shape;
  }
</script>

<script lang="ts">
  // Links to the parts of a page.
  const { base, tabs, current, label }: { base: string; tabs: Tab[]; current: string; label: string } = $props();

  const href = (id: string) => `#/${[base, id].filter(Boolean).join('/')}`;

  /** Stays equal when a refresh rebuilds the tabs, so that the page is not scrolled back to them. */
  const position = $derived(tabs.findIndex(tab => tab.id === current));

  /** On a phone not all tabs are seen at once. */
  function reveal(bar: HTMLElement) {
    bar.children[position]?.scrollIntoView({ block: 'nearest', inline: 'center' });
  }
</script>

<nav class="tabs" aria-label={label} {@attach reveal}>
  {#each tabs as tab (tab.id)}<a href={href(tab.id)} data-key={tab.key} aria-current={tab.id === current ? 'page' : undefined}>
      {#if tab.icon}<Icon shape={tab.icon} />{/if}{tab.label}
    </a>{/each}
</nav>
