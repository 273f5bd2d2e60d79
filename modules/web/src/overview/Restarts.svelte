<script lang="ts">
  // The guests that fail over, each with a timeline.
  import Section from '../ui/Section.svelte';
  import { list, t, told } from '../ui/words';
  import type { Forecast } from './forecast';
  import Service from './Service.svelte';

  interface Properties {
    forecast: Forecast;
    /** Guest names by service id. */
    names: Map<string, string>;
  }

  const { forecast, names }: Properties = $props();
  const restarts = $derived([...forecast.restarts].sort((a, b) => a['runs-seconds'] - b['runs-seconds']));
  const end = $derived(Math.max(10, forecast.seconds * 1.2));
</script>

{#snippet keys()}<span class="key proof">{t('waiting')}</span><span class="key">{t('starting')}</span><span class="key light">{t('running')}</span>{/snippet}

<Section title={t('Failover order')} end={keys}>
  <table class="table">
    <thead><tr><th><span class="unseen">{t('Position')}</span></th><th>{t('Guest')}</th><th>{t('Node')}</th><th>{t('Running after')}</th><th class="lane-cell">{t('Timeline')}</th></tr></thead>
    <tbody>
      {#each restarts as row, index (row.sid)}
        <tr>
          <td class="nr num dim">{index + 1}</td>
          <td><Service {row} /></td>
          <td data-label={t('on')}>{row.to}</td>
          <td class="num wide">
            {t('after {n}\u00a0s', { n: Math.round(row['runs-seconds']) })}
            {#each row.waits as wait, at (at)}<br /><span class="dim">{t('when {names} is ready (rule {rule})', { names: list(wait.after.map(sid => names.get(sid) ?? sid)), rule: wait.rule })}</span>{/each}
            {#if row['replica-node']}
              {@const node = row['replica-node']}
              {@const minutes = row['replica-minutes']}
              <br /><span class="dim">{minutes === undefined ? t('from the replica on {node}, age unknown: later writes are lost', { node }) : t('from the replica on {node}, {minutes} min old: later writes are lost', { node, minutes })}</span>
            {/if}
            {#each row['newer-replicas'] ?? [] as newer (newer['replica-node'])}<br /><span class="dim">{t('a newer replica is skipped: {why}', { why: told(newer.why) })}</span>{/each}
            {#each row.refusals as why, at (at)}<br /><span class="dim">{t('not on {why}', { why: told(why) })}</span>{/each}
          </td>
          <td class="lane-cell not-phone">
            <div class="lane" style:--end={end} aria-hidden="true">
              <i class="proof" style:--from={0} style:--to={row['ordered-seconds']}></i>
              <i style:--from={row['ordered-seconds']} style:--to={row['runs-seconds']}></i>
              <i class="runs" style:--from={row['runs-seconds']} style:--to={end}></i>
            </div>
          </td>
        </tr>
      {/each}
    </tbody>
  </table>
</Section>
