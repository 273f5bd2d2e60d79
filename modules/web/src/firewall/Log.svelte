<script lang="ts">
  import type { TaskLogLine } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { NOTHING } from '../tasks/log';
  import Awaited from '../ui/Awaited.svelte';
  import LogTail from '../ui/LogTail.svelte';
  import { t } from '../ui/words';
  import type { Scope } from './scope';

  const { scope }: { scope: Scope } = $props();

  const LINES = 500;

  const log = live<TaskLogLine[]>(() => `${scope.path}/log?start=-${LINES}&limit=${LINES}`, 3);
  const lines = $derived(log.data?.map(line => line.t).filter(line => line !== NOTHING));
</script>

<Awaited of={log} rows={8} />
{#if lines?.length}
  <LogTail all={lines} limit={LINES} label={t('Log')} filename="firewall-{scope.guest?.vmid ?? scope.node}.log" />
{:else if lines}
  <p class="empty">{t('No packets have been logged. Set a log level in a rule or in the options.')}</p>
{/if}
