<script lang="ts">
  import type { GuestFirewallStatus } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { pathOf } from '../guests/guests';
  import type { TabProperties } from '../guests/tabs';
  import { guestEffect } from './effect';
  import FirewallTabs from './FirewallTabs.svelte';
  import { guestScope } from './scope';
  import Status from './Status.svelte';

  const { guest, resources }: TabProperties = $props();

  const status = live<GuestFirewallStatus>(() => `${pathOf(guest)}/firewall/status`, 3);
</script>

<Status
  of={status}
  effect={status.data && guestEffect(status.data)}
  waits={status.data?.state === 'waiting'}
  stopped={status.data?.state === 'stopped' ? guest.node : undefined}
/>
<FirewallTabs scope={guestScope(guest)} {resources} />
