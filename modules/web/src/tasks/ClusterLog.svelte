<script lang="ts">
  // The cluster log, newest first.
  import { live } from '../api/live.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Section from '../ui/Section.svelte';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';

  const { wanted }: { wanted: string } = $props();

  interface Entry {
    uid: number;
    time: number;
    /** Syslog priority: 3 is an error, 4 a warning. */
    pri: number;
    node: string;
    tag: string;
    user: string;
    msg: string;
  }

  const log = live<Entry[]>(() => '/cluster/log?max=200', 10);
  const shown = $derived((log.data ?? []).filter(entry => [entry.node, entry.tag, entry.user, entry.msg].join(' ').toLowerCase().includes(wanted.toLowerCase())));
</script>

<Section title={t('Cluster log')}>
  <Awaited of={log} rows={4} />
  {#if log.data && shown.length === 0}<p class="empty">{t('No log entries.')}</p>{/if}
  {#if shown.length}
    <table class="table tasks">
      <thead><tr><th>{t('Message')}</th><th>{t('Node')}</th><th>{t('Service')}</th><th>{t('Time')}</th></tr></thead>
      <tbody>
        {#each shown as entry (`${entry.node} ${entry.uid} ${entry.time}`)}
          <tr><td class="written" class:bad={entry.pri <= 3} class:warn={entry.pri === 4}>{entry.msg}</td><td data-label={t('on')}>{entry.node}</td><td class="dim">{entry.tag}</td><td class="num dim nowrap">{moment(entry.time)}</td></tr>
        {/each}
      </tbody>
    </table>
  {/if}
</Section>
