<script lang="ts">
  // A guest's name and ID, linked to its page.
  const { sid, name }: { sid: string; name?: string } = $props();
  const id = $derived(sid.replace(/^\w+:/, ''));
</script>

<a class="name" href="#/guest/{encodeURIComponent(id)}">{name || sid}</a> <span class="dim num">{id}</span>
