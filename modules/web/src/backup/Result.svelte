<script lang="ts">
  // A result with its sign, linked to its log.
  import Icon from '../ui/Icon.svelte';
  import { t } from '../ui/words';
  import type { Outcome } from './results';

  const { outcome, node }: { outcome: Outcome; node?: string } = $props();

  const text = $derived(node ? t('{what}: {why}', { what: node, why: outcome.word }) : outcome.word);
</script>

<span class="result">
  <Icon shape={outcome.shape} tone={outcome.tone} />
  {#if outcome.upid}<a href="#/task/{outcome.upid}">{text}</a>{:else}{text}{/if}
</span>

<style>
  .result {
    display: block;
    padding-block: 3px;
    margin-block: -3px 3px;
    overflow-wrap: anywhere;
  }
  @media (min-width: 720px) {
    .result {
      min-inline-size: 12em;
    }
  }
  .result:last-child {
    margin-block-end: -3px;
  }
</style>
