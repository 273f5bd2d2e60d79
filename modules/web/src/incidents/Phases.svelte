<script lang="ts">
  // Where the time of a failover went.
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import { phaseWords, span, type Incident } from './incident';

  const { incident }: { incident: Incident } = $props();

  const all = $derived(incident.phases.reduce((sum, phase) => sum + phase.seconds, 0));
</script>

{#snippet end()}{#if incident.settled && incident.phases.length > 1}{t('{time} in total', { time: span(all) })}{/if}{/snippet}

<Section title={t('Failover time by phase')} {end}>
  <ol class="phases" style:--all={all}>
    {#each incident.phases as phase (phase.name)}
      {const { label, detail } = $derived(phaseWords(phase, incident))}
      <li style:--seconds={phase.seconds}>
        <div class={['bar', { estimated: phase.estimated }]}></div>
        <p><b class="num">{phase.estimated ? t('about {time}', { time: span(phase.seconds) }) : span(phase.seconds)}</b></p>
        <p>{label}</p>
        <p class="dim">{detail}</p>
      </li>
    {/each}
  </ol>
</Section>

<style>
  li {
    min-inline-size: 120px;
  }
  p {
    padding-inline-end: var(--s-3);
    overflow-wrap: anywhere;
  }
  .bar.estimated {
    background: repeating-linear-gradient(120deg, var(--series-1) 0 2px, transparent 2px 5px);
  }
</style>
