<script lang="ts">
  import type { Answers, NodeFirewallStatus } from '../api/answers';
  import { live } from '../api/live.svelte';
  import type { NodeProperties } from '../nodes/node';
  import { nodeEffect } from './effect';
  import FirewallTabs from './FirewallTabs.svelte';
  import { nodeScope } from './scope';
  import Status from './Status.svelte';

  const { node, resources }: NodeProperties = $props();

  const status = live<NodeFirewallStatus>(() => `/nodes/${node}/firewall/status`, 3);
  const options = live<Answers['GET /nodes/{node}/firewall/options']>(() => `/nodes/${node}/firewall/options`, 5);
</script>

<Status
  of={status}
  effect={status.data && nodeEffect(status.data, String(options.data?.enable) === '0')}
  waits={status.data?.state === 'waiting'}
  stopped={status.data?.state === 'stopped' ? node : undefined}
/>
<FirewallTabs scope={nodeScope(node)} {resources} />
