<script lang="ts">
  // A task in the drawer: its progress while it runs, then its result.
  import { nodesTime } from '../api/request';
  import { ticking } from '../ui/clock';
  import Icon from '../ui/Icon.svelte';
  import { duration, moment, percent } from '../ui/units';
  import { t } from '../ui/words';
  import { lastLine } from './lastLine.svelte';
  import { progress } from './progress';
  import { isSession, outcome, result, title, type Task } from './tasks';

  /** `reachable` = the task's node responds, so that its state is known. */
  const { task, guest, reachable }: { task: Task; guest?: string; reachable: boolean } = $props();

  const unknown = $derived(!task.endtime && !reachable);
  const last = lastLine(() => (task.endtime || unknown || isSession(task) ? '' : task.upid));
  const share = $derived(progress(last.text));
  const mark = $derived(unknown ? { shape: 'unknown' as const, tone: 'off', word: t('unknown') } : outcome(task));
  const text = $derived(unknown ? t('status unknown: {node} does not respond', { node: task.node }) : last.text || result(task));
</script>

<a class="task" href="#/task/{task.upid}">
  <Icon {...mark} />
  <span class="cut" title={title(task, guest)}>{title(task, guest)}</span>
  <span class="result {mark.tone === 'bad' ? 'bad' : 'dim'}">
    {#if share !== undefined}<span class="progress" style:--v="{Math.round(share * 100)}%"></span><span class="num nowrap">
        {percent(share)}
      </span>{/if}
    <span class="cut" title={text}>{text}</span>
  </span>
  <span class="minor cut">{task.node}</span>
  <span class="minor dim cut" title={task.user}>{task.user}</span>
  <span class="time dim">{moment(task.starttime)}</span>
  <span class="time minor dim">{unknown ? '' : duration((task.endtime ?? nodesTime(ticking()) / 1000) - task.starttime)}</span>
</a>

<style>
  .task {
    display: grid;
    grid-template-columns: 16px minmax(0, 2fr) minmax(0, 3fr) 72px 100px 120px 76px;
    gap: var(--s-3);
    align-items: center;
    block-size: var(--row);
    padding-inline: var(--s-5);
    border-block-start: 1px solid var(--line);
    color: inherit;
    text-decoration: none;
    outline-offset: -2px;
  }
  .task:hover {
    background: var(--sunken);
  }
  .result {
    display: flex;
    align-items: center;
    gap: var(--s-2);
  }
  .progress {
    flex: 0 0 min(120px, 35%);
  }
  .time {
    text-align: end;
    font-variant-numeric: tabular-nums;
    white-space: nowrap;
  }

  @media (max-width: 1099px) {
    .task {
      grid-template-columns: 16px minmax(0, 2fr) minmax(0, 3fr) 120px;
    }
    .minor {
      display: none;
    }
  }

  @media (max-width: 719px) {
    .task {
      grid-template-columns: 16px minmax(0, 3fr) minmax(0, 2fr);
      padding-inline: var(--s-4);
    }
    .time {
      display: none;
    }
  }
</style>
