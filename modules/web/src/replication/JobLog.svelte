<script lang="ts">
  // The log of a replication job's last run.
  import type { TaskLogLine } from '../api/answers';
  import { live } from '../api/live.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import { t } from '../ui/words';
  import type { Job } from './jobs';

  const { job, node, name, close }: { job: Job; node: string; name: string; close: () => void } = $props();

  const log = live<TaskLogLine[]>(() => `/nodes/${node}/replication/${job.id}/log?limit=0`, 3);
</script>

<Dialog title={t('Log of the replication of {name}', { name })} wide {close}>
  <Awaited of={log} rows={6} />
  {#if log.data?.length}
    <pre class="written">{log.data.map(line => line.t).join('\n')}</pre>
  {:else if log.data}
    <p>{t('The job has not run on this node yet.')}</p>
  {/if}
</Dialog>

<style>
  pre {
    margin: 0;
    font: var(--t-s) / 1.6 var(--mono);
  }
</style>
