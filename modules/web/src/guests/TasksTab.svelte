<script lang="ts">
  // A guest's tasks: all that its node remembers, and the recent ones of the other nodes.
  import { live } from '../api/live.svelte';
  import TaskTable from '../tasks/TaskTable.svelte';
  import { merged, type Task } from '../tasks/tasks';
  import Awaited from '../ui/Awaited.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import { isOffline } from './guests';
  import type { TabProperties } from './tabs';

  const { guest, resources }: TabProperties = $props();

  const LIMIT = 200;

  const offline = $derived(isOffline(guest, resources.data));
  const here = live<Task[]>(() => (offline ? '' : `/nodes/${guest.node}/tasks?vmid=${guest.vmid}&source=all&limit=${LIMIT}`), 5);
  const everywhere = live<Task[]>(() => '/cluster/tasks', 3);
  const needed = $derived(offline ? everywhere : here);
</script>

<Section title={offline ? t('Recent tasks') : t('Tasks')}>
  <Awaited of={needed} />
  {#if needed.data}<TaskTable tasks={merged(here.data ?? [], everywhere.data ?? [], String(guest.vmid))} {resources} />{/if}
</Section>
