<script lang="ts">
  // One arc per voter; that of an offline node is thin and red.
  import { t } from '../ui/words';

  const { online, label }: { online: boolean[]; label?: string } = $props();

  const all = $derived(online.length || 1);
  const gap = $derived(all > 1 ? 8 : 0);
  const there = $derived(online.filter(Boolean).length);

  function point(degrees: number) {
    const angle = ((degrees - 90) * Math.PI) / 180;
    return `${(16 + 11 * Math.cos(angle)).toFixed(2)} ${(16 + 11 * Math.sin(angle)).toFixed(2)}`;
  }

  function arc(index: number) {
    const from = (index * 360) / all + gap;
    const to = ((index + 1) * 360) / all - (gap || 0.1);
    return `M${point(from)}A11 11 0 ${to - from > 180 ? 1 : 0} 1 ${point(to)}`;
  }
</script>

<svg
  class="votes"
  viewBox="3 3 26 26"
  width="56"
  height="56"
  role="img"
  aria-label={label ?? t('{there} of {all} votes', { there, all: online.length })}
>
  {#each online as is, index (index)}<path class={is ? 'vote' : 'gone'} d={arc(index)} />{/each}<text x="16" y="19">
    {there}/{online.length}
  </text>
</svg>
