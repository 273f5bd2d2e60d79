<script lang="ts">
  // A guest's running task, with the progress from its last log line.
  import { onDestroy } from 'svelte';
  import { call } from '../api/session.svelte';
  import { attempt } from '../frame/messages.svelte';
  import Icon from '../ui/Icon.svelte';
  import { t } from '../ui/words';
  import { TaskLog } from './log';
  import { progress } from './progress';
  import { pathOf, title, type Task } from './tasks';

  const { task, name }: { task: Task; name: string } = $props();

  const LOOK_EVERY_MS = 1000;

  // svelte-ignore state_referenced_locally
  const log = new TaskLog(task.upid);
  let last = $state('');
  let timer = 0;
  let left = false;
  const share = $derived(progress(last));

  async function read() {
    let again = false;
    try {
      const { lines, more } = await log.next();
      last = lines.findLast(line => line.t)?.t ?? last;
      again = more;
    } catch {
      // The last line stays until the node responds again.
    }
    if (!left) {
      timer = window.setTimeout(read, again ? 0 : LOOK_EVERY_MS);
    }
  }

  read();
  onDestroy(() => {
    left = true;
    clearTimeout(timer);
  });

  const stop = () => attempt(t('Could not stop this task'), () => call('DELETE', pathOf(task.upid)));
</script>

<div class="running" role="status">
  <Icon shape="busy" tone="busy" word={t('running')} />
  <div>
    <a class="name" href="#/task/{task.upid}">{title(task, name)}</a>
    {#if share !== undefined}<div class="progress" style:--v="{Math.round(share * 100)}%"></div>{/if}
    <p class="dim written">{last}</p>
  </div>
  <button class="button" onclick={stop}>{t('Stop this task')}</button>
</div>
