<script lang="ts">
  // The filters that a simulated packet passes. The last one decides.
  import type { FirewallSimulation } from '../api/answers';
  import Icon from '../ui/Icon.svelte';
  import { say, sayEach } from '../ui/messages';
  import { capital, t } from '../ui/words';
  import { placeOf } from './effect';

  const { result }: { result: FirewallSimulation } = $props();

  const VERDICTS: Record<string, string> = {
    ACCEPT: t('The connection is accepted'),
    DROP: t('The connection is dropped'),
    REJECT: t('The connection is rejected'),
  };

  const accepted = $derived(result.action === 'ACCEPT');
</script>

<div>
  <h3><Icon shape={accepted ? 'ok' : 'close'} tone={accepted ? 'ok' : 'bad'} /> {VERDICTS[result.action]}</h3>
  <p class="dim">{result.source} → {result.dest}, {result.protocol} {result.dport ?? ''}</p>
</div>
<ol class="lines">
  {#each result.steps as step, index (index)}
    <li>
      <p>
        <b>{step.endpoint}</b>
        {step.direction.toUpperCase()} <span class={['badge', { 'is-bad': step.action !== 'ACCEPT' }]}>{step.action}</span>
      </p>
      <p>{capital(say(step, 'reason'))}</p>
      {#if step.file}<p class="dim">{placeOf(step)}</p>{/if}
      {#if step.text}<code>{step.text}</code>{/if}
    </li>
  {/each}
</ol>
{#each sayEach(result, 'notes') as note, index (index)}<p><Icon shape="warn" tone="warn" /> {capital(note)}</p>{/each}

<style>
  h3 {
    font-size: var(--t-l);
    font-weight: 600;
  }
  p,
  code {
    overflow-wrap: anywhere;
  }
</style>
