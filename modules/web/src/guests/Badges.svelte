<script lang="ts">
  // Badges for a guest's properties.
  import Tag from '../ui/Tag.svelte';
  import { t } from '../ui/words';
  import { haWord, lockName, tagsOf, type Guest } from './guests';

  const { guest }: { guest: Guest } = $props();
  const ha = $derived(haWord(guest));
</script>

<span class="badges">
  {#if ha}<span class="badge {ha.tone}">{ha.text}</span>{/if}
  {#if guest.lock}<span class="badge is-warn">{t('locked: {why}', { why: lockName(guest.lock) })}</span>{/if}
  {#each tagsOf(guest) as tag, index (index)}<Tag name={tag} />{/each}
</span>
