<script lang="ts">
  import type { Guest } from './guests';
  import SnapshotTree from './SnapshotTree.svelte';

  const { guest }: { guest: Guest } = $props();
</script>

<SnapshotTree {guest} detailed />
