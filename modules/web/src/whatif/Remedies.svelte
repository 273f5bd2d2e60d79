<script lang="ts">
  import type { Remedy } from './remedies';

  /** `about` names the guest for screen readers; `quiet` remedies look like links. */
  const { remedies, about, quiet }: { remedies: Remedy[]; about: string; quiet?: boolean } = $props();
</script>

{#each remedies as { label, run, href }, index (label)}
  {const look = $derived(quiet ? 'link' : index ? 'button' : 'button is-main')}
  {#if href}<a class={look} {href} aria-label="{label}: {about}">{label}</a>{:else}<button
      class={look}
      onclick={run}
      aria-label="{label}: {about}"
    >
      {label}
    </button>{/if}
{/each}
