<script lang="ts">
  // An HA service's name, linked to its page.
  const { row }: { row: { sid: string; name?: string } } = $props();
  const id = $derived(row.sid.replace(/^\w+:/, ''));
</script>

<a class="name" href="#/guest/{id}">{row.name || row.sid}</a> <span class="dim num">{id}</span>
