<script lang="ts">
  // A warning of the server, on a line of its own.
  import Icon from '../ui/Icon.svelte';
  import { capital } from '../ui/words';

  const { text }: { text?: string } = $props();
</script>

{#if text}<p class="problem"><Icon shape="warn" tone="warn" /> {capital(text)}</p>{/if}

<style>
  .problem {
    max-inline-size: 64ch;
    white-space: normal;
    overflow-wrap: anywhere;
  }
</style>
