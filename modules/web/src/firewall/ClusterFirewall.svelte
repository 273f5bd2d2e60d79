<script lang="ts">
  import type { ClusterFirewallStatus } from '../api/answers';
  import { live, type Answer } from '../api/live.svelte';
  import type { Resource } from '../guests/guests';
  import { t } from '../ui/words';
  import { clusterEffect } from './effect';
  import FirewallTabs from './FirewallTabs.svelte';
  import { clusterScope } from './scope';
  import Status from './Status.svelte';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const status = live<ClusterFirewallStatus>(() => '/cluster/firewall/status', 5);
</script>

<div class="head"><h1>{t('Firewall')}</h1></div>
<Status of={status} effect={status.data && clusterEffect(status.data)} waits={Boolean(status.data?.['awaits-enforcement'])} />
<FirewallTabs scope={clusterScope()} {resources} />
