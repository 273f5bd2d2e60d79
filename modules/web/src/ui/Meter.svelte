<script lang="ts">
  // A fraction with its number.
  import { CRITICAL_SHARE, WARNING_SHARE } from './levels';

  const { share, text }: { share: number; text: string } = $props();
</script>

<span class="nowrap">
  <span
    class={['meter', { 'is-warn': share >= WARNING_SHARE, 'is-bad': share >= CRITICAL_SHARE }]}
    style:--v="{Math.round(Math.min(1, share) * 100)}%"
  ></span>{text}
</span>
