<script lang="ts">
  // What all nodes share to order certificates.
  import type { Answer } from '../api/live.svelte';
  import { nodesIn, type Resource } from '../guests/guests';
  import { t } from '../ui/words';
  import Accounts from './Accounts.svelte';
  import Plugins from './Plugins.svelte';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const nodes = $derived(nodesIn(resources.data).map(each => each.node));
</script>

<div class="head"><h1>ACME</h1></div>
<p>{t('Register an account here, then add domains and order a certificate on each node’s Certificates tab.')}</p>
<Accounts />
<Plugins {nodes} />
