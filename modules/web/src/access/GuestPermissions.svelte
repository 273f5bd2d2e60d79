<script lang="ts">
  import type { Guest } from '../guests/guests';
  import PermissionsOn from './PermissionsOn.svelte';

  const { guest }: { guest: Guest } = $props();
</script>

<PermissionsOn path="/vms/{guest.vmid}" pool={guest.pool} />
