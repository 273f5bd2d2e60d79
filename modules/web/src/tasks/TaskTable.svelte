<script lang="ts">
  import type { Answer } from '../api/live.svelte';
  import { guestsIn, type Resource } from '../guests/guests';
  import Icon from '../ui/Icon.svelte';
  import { duration, moment } from '../ui/units';
  import { t } from '../ui/words';
  import { nameOf, outcome, result, title, type Task } from './tasks';

  const { tasks, resources }: { tasks: Task[]; resources: Answer<Resource[]> } = $props();
  const guests = $derived(guestsIn(resources.data));
</script>

{#if tasks.length === 0}
  <p class="empty">{t('No tasks yet.')}</p>
{:else}
  <table class="table tasks">
    <thead><tr><th>{t('Task')}</th><th>{t('Result')}</th><th>{t('Node')}</th><th>{t('User')}</th><th>{t('Start time')}</th><th class="right">{t('Duration')}</th></tr></thead>
    <tbody>
      {#each tasks as task (task.upid)}
        {@const { shape, tone, word } = outcome(task)}
        <tr>
          <td><Icon {shape} {tone} {word} /> <a href="#/task/{task.upid}">{title(task, nameOf(guests, task.id))}</a></td>
          <td class="result {tone === 'bad' ? 'bad' : 'dim'}">{result(task)}</td>
          <td data-label={t('on')}>{task.node}</td>
          <td class="dim">{task.user}</td>
          <td class="num dim nowrap">{moment(task.starttime)}</td>
          <td class="right dim">{duration((task.endtime ?? Date.now() / 1000) - task.starttime)}</td>
        </tr>
      {/each}
    </tbody>
  </table>
{/if}
