<script lang="ts">
  import type { Sign } from '../guests/guests';
  import Icon from '../ui/Icon.svelte';

  const { sign }: { sign: Sign } = $props();
</script>

<Icon shape={sign.shape} tone={sign.tone} /> <span class="written">{sign.word}</span>
