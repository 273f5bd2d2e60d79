<script lang="ts">
  // A guest's running task, with the progress from its last log line.
  import Icon from '../ui/Icon.svelte';
  import { t } from '../ui/words';
  import { lastLine } from './lastLine.svelte';
  import { progress } from './progress';
  import { askToStop, mayStop } from './stop';
  import { runningWord, title, type Task } from './tasks';

  const { task, name }: { task: Task; name: string } = $props();

  const last = lastLine(() => task.upid);
  const share = $derived(progress(last.text));
</script>

<div class="running" role="status">
  <Icon shape="busy" tone="busy" word={runningWord()} />
  <div>
    <a class="name" href="#/task/{task.upid}">{title(task, name)}</a>
    {#if share !== undefined}<div class="progress" style:--v="{Math.round(share * 100)}%"></div>{/if}
    <p class="dim written">{last.text}</p>
  </div>
  {#if mayStop(task)}<button type="button" class="button" onclick={() => askToStop(task, name)}>{t('Stop task…')}</button>{/if}
</div>
