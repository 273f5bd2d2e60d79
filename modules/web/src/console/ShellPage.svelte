<script lang="ts">
  // A node's shell.
  import type { Answer } from '../api/live.svelte';
  import { onlineIn, type Resource } from '../guests/guests';
  import { t } from '../ui/words';
  import Viewer from './Viewer.svelte';

  const { resources, id }: { resources: Answer<Resource[]>; id: string } = $props();

  const online = $derived(onlineIn(resources.data).some(node => node.node === id));
</script>

{#snippet title()}<h1><a class="name" href="#/node/{id}">{id}</a></h1>{/snippet}
{#snippet off()}{#if resources.data}<p class="empty">{t('{name} is offline.', { name: id })}</p>{/if}{/snippet}

<Viewer {title} {off} path="/nodes/{id}" serial runs={online} />
