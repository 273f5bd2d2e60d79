<script lang="ts">
  // Selects the storages, networks and PDUs that fail.
  import { t } from '../ui/words';
  import type { Component } from './forecast';

  const { all, lose, choose }: { all: Component[]; lose: string[]; choose: (chosen: string[]) => void } = $props();

  const groups = $derived(
    Object.entries({ storage: t('Storages'), network: t('Networks'), pdu: t('PDUs') }).map(([type, label]) => ({
      label,
      own: all.filter(one => one.type === type),
    })),
  );

  const without = (id: string) => lose.filter(one => one.split('@')[0] !== id);
</script>

{#each groups.filter(({ own }) => own.length) as { label, own } (label)}
  <div class="lose" role="group" aria-label={label}>
    <span class="dim">{label}</span>
    {#each own as { id, name, nodes }, index (index)}
      {const chosen = $derived(lose.find(one => one.split('@')[0] === id))}
      <label class="pick">
        <input type="checkbox" checked={chosen !== undefined} onchange={() => choose(chosen ? without(id) : [...lose, id])} />
        {name}
      </label>
      {#if chosen && nodes.length > 1}
        <select
          aria-label={t('Where {name} fails', { name })}
          value={chosen}
          onchange={event => choose([...without(id), event.currentTarget.value])}
        >
          <option value={id}>{t('on all nodes')}</option>
          {#each nodes as node (node)}<option value="{id}@{node}">{t('only on {node}', { node })}</option>{/each}
        </select>
      {/if}
    {/each}
  </div>
{/each}

<style>
  select {
    width: auto;
  }
</style>
