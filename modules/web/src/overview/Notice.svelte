<script lang="ts">
  // One finding.
  import Icon from '../ui/Icon.svelte';
  import { t, told } from '../ui/words';
  import { remedies } from './remedies';
  import { sentence, sign, type Finding } from './report';

  const { finding }: { finding: Finding } = $props();

  const { shape, word } = $derived(sign(finding.status));
  const buttons = $derived(remedies(finding).filter(remedy => remedy.href !== location.hash));
</script>

<section class="notice" class:is-bad={finding.status === 'critical'}>
  <Icon {shape} {word} />
  <h2>{sentence(finding.title)}</h2>
  <p class="text">{told(finding.remedy)}</p>
  {#if finding.effects.length}<p class="text">{t('Effects: {effects}', { effects: finding.effects.map(told).join('; ') })}</p>{/if}
  {#if buttons.length}
    <div class="actions">
      {#each buttons as { label, href, run } (label)}
        {#if href}<a class="button" {href}>{label}</a>{:else}<button class="button is-main" onclick={run}>{label}</button>{/if}
      {/each}
    </div>
  {/if}
</section>
