<script lang="ts">
  import Changes from './Changes.svelte';
  import type { Guest } from './guests';

  const { guest }: { guest: Guest } = $props();
</script>

<Changes {guest} all />
