<script lang="ts">
  import { live, type Answer } from '../api/live.svelte';
  import { refine } from '../frame/place.svelte';
  import { guestsIn, type Resource } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import { t } from '../ui/words';
  import ClusterLog from './ClusterLog.svelte';
  import TaskTable from './TaskTable.svelte';
  import { nameOf, result, title, type Task } from './tasks';

  const { resources, query }: { resources: Answer<Resource[]>; query: URLSearchParams } = $props();
  const tasks = live<Task[]>(() => '/cluster/tasks', 3);
  const wanted = $derived(query.get('find') ?? '');
  const guests = $derived(guestsIn(resources.data));
  const found = $derived((tasks.data ?? []).filter(task => [title(task, nameOf(guests, task.id)), result(task), task.node, task.user].join(' ').toLowerCase().includes(wanted.toLowerCase())));
</script>

<div class="head">
  <h1>{t('Recent tasks of all nodes')}</h1>
  <input class="input find" type="search" placeholder={t('Search')} aria-label={t('Search tasks and log')} value={wanted} oninput={event => refine('tasks', { find: event.currentTarget.value })} />
</div>
<Awaited of={tasks} rows={8} />
{#if tasks.data}<TaskTable tasks={found} {resources} />{/if}
<ClusterLog {wanted} />
