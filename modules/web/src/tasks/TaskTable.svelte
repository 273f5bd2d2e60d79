<script lang="ts">
  import type { Answer } from '../api/live.svelte';
  import { nodesTime } from '../api/request';
  import { guestsIn, onlineIn, type Resource } from '../guests/guests';
  import type { Choice } from '../ui/choice';
  import type { Column } from '../ui/columns';
  import Icon from '../ui/Icon.svelte';
  import Table from '../ui/Table.svelte';
  import { duration, moment } from '../ui/units';
  import { t } from '../ui/words';
  import { askToStop, mayStop } from './stop';
  import { outcome, result, title, type Task } from './tasks';

  const { tasks, resources }: { tasks: Task[]; resources: Answer<Resource[]> } = $props();

  const names = $derived(new Map(guestsIn(resources.data).map(guest => [String(guest.vmid), guest.name])));
  const online = $derived(new Set(onlineIn(resources.data).map(row => row.node)));

  /** A task that was running when its node went offline. */
  const isUnknown = (task: Task) => !task.endtime && resources.data !== undefined && !online.has(task.node);
  const titleOf = (task: Task) => title(task, names.get(task.id));
  const resultOf = (task: Task) => (isUnknown(task) ? t('status unknown: {node} does not respond', { node: task.node }) : result(task));
  const seconds = (task: Task) => (task.endtime ?? nodesTime(resources.at || undefined) / 1000) - task.starttime;

  const columns: Column<Task>[] = [
    { id: 'name', label: t('Task'), text: titleOf },
    { id: 'status', label: t('Result'), text: resultOf },
    { id: 'node', label: t('Node'), text: task => task.node },
    { id: 'user', label: t('User'), text: task => task.user },
    { id: 'start', label: t('Start time'), text: task => moment(task.starttime), order: task => task.starttime },
    {
      id: 'end',
      label: t('End time'),
      text: task => (task.endtime ? moment(task.endtime) : ''),
      order: task => task.endtime ?? Infinity,
      optional: true,
    },
    { id: 'duration', label: t('Duration'), text: task => (isUnknown(task) ? '' : duration(seconds(task))), order: seconds, right: true },
    { id: 'upid', label: 'UPID', text: task => task.upid, optional: true },
  ];

  const actions = (task: Task): Choice[] =>
    !task.endtime && !isUnknown(task) && mayStop(task)
      ? [{ label: t('Stop task…'), danger: true, run: () => askToStop(task, names.get(task.id)) }]
      : [];
</script>

{#snippet name(task: Task)}
  <span class="task">
    {#if isUnknown(task)}<Icon shape="unknown" tone="off" />{:else}<Icon {...outcome(task)} />{/if}<a href="#/task/{task.upid}">
      {titleOf(task)}
    </a>
  </span>
{/snippet}
{#snippet status(task: Task)}<span class="written {outcome(task).tone === 'bad' ? 'bad' : 'dim'}">{resultOf(task)}</span>{/snippet}
{#snippet start(task: Task)}<span class="num dim nowrap">{moment(task.starttime)}</span>{/snippet}
{#snippet upid(task: Task)}<span class="written">{task.upid}</span>{/snippet}

{#if tasks.length === 0}
  <p class="empty">{t('No tasks yet.')}</p>
{:else}
  <Table name="tasks" label={t('Tasks')} rows={tasks} key={task => task.upid} {columns} cells={{ name, status, start, upid }} {actions} />
{/if}

<style>
  .task {
    display: flex;
    gap: 6px;
    align-items: baseline;
    min-inline-size: 12em;
  }
  .task :global(.icon) {
    align-self: start;
    margin-block-start: 2px;
  }
</style>
