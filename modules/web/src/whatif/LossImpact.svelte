<script lang="ts">
  // What the failure of a storage, a network or a PDU does to the guests and to fencing.
  import GuestLink from '../ha/GuestLink.svelte';
  import Problem from '../ha/Problem.svelte';
  import Section from '../ui/Section.svelte';
  import { say, sayEach } from '../ui/messages';
  import { capital, t } from '../ui/words';
  import type { Forecast, Impact, Outcome } from './forecast';

  const { forecast, impact }: { forecast: Forecast; impact: Impact } = $props();

  const outcomes: Record<Outcome, string> = $derived({
    down: t('stays down'),
    held: t('is held'),
    blocked: t('is blocked'),
    unreachable: t('is unreachable'),
    'failed-over': t('fails over'),
    restarted: t('is restarted'),
    migrated: t('migrates live'),
  });
</script>

{#snippet sentences(title: string, lines: string[])}
  {#if lines.length}<Section {title}>
      <ul class="lines">
        {#each lines as line (line)}<li>{capital(line)}.</li>{/each}
      </ul>
    </Section>{/if}
{/snippet}

{#if !forecast.settled}<Problem text={t('The placement of the guests does not stabilize in this simulation.')} />{/if}
<div class="columns c-main">
  <Section title={t('Guests')}>
    <ul class="lines">
      {#each impact.guests as guest (guest.sid)}
        {const { sid, name, outcome, from, to, seconds, why } = $derived(guest)}
        <li>
          <GuestLink {sid} {name} /> <b>{outcomes[outcome]}</b>
          ({from === to ? from : t('from {from} to {to} after {seconds}\u00a0s', { from, to, seconds })})
          {#if why}<p class="dim">{say(guest, 'why')}</p>{/if}
        </li>
      {:else}
        <li>{capital(t('no running guest is affected.'))}</li>
      {/each}
    </ul>
  </Section>
  <div class="stack">
    {@render sentences(t('Effects'), sayEach(impact, 'effects'))}
    <Section title={t('Fencing')}>
      <ul class="lines">
        {#each impact.fencing as fencing (fencing.node)}
          <li>
            <b>{fencing.node}</b>
            <p>{capital(say(fencing, 'text'))}.</p>
          </li>
        {:else}
          <li>{forecast.quorate ? t('Fencing is not affected.') : t('No node is fenced without quorum.')}</li>
        {/each}
        {#each sayEach(forecast, 'warnings') as warning, index (index)}<li><Problem text={warning} /></li>{/each}
      </ul>
    </Section>
    {@render sentences(t('What the forecast cannot know'), [...sayEach(impact, 'unknown'), ...sayEach(forecast, 'validation')])}
  </div>
</div>
