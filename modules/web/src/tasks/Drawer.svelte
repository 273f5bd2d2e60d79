<script lang="ts">
  // The last tasks, below every page.
  import { live, type Answer } from '../api/live.svelte';
  import { guestsIn, type Resource } from '../guests/guests';
  import Icon from '../ui/Icon.svelte';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';
  import { nameOf, outcome, result, title, type Task } from './tasks';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const SHOWN = 3;

  const tasks = live<Task[]>(() => '/cluster/tasks', 3);
  const guests = $derived(guestsIn(resources.data));
</script>

<section class="drawer" aria-label={t('Recent tasks')}>
  {#each (tasks.data ?? []).slice(0, SHOWN) as task (task.upid)}
    {@const { shape, tone, word } = outcome(task)}
    <a class="task" href="#/task/{task.upid}">
      <Icon {shape} {tone} {word} />
      <span class="cut">{title(task, nameOf(guests, task.id))}</span><span class="cut {tone === 'bad' ? 'bad' : 'dim'}">{result(task)}</span>
      <span class="minor">{task.node}</span><span class="minor dim cut">{task.user}</span><span class="dim right">{moment(task.starttime)}</span>
    </a>
  {/each}
  {#if tasks.data?.length === 0}<p class="empty">{t('No tasks yet.')}</p>{/if}
</section>
