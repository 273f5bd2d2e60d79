<script lang="ts">
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';
  import { clusterLog, keyOf, toneOf } from './clusterLog';

  const SHOWN = 20;

  const log = clusterLog();
</script>

<Awaited of={log} rows={1} />
{#each (log.data ?? []).slice(0, SHOWN) as entry (keyOf(entry))}
  {const tone = $derived(toneOf(entry))}
  <a href="#/tasks/log">
    <Icon shape={tone ? 'warn' : 'dot'} tone={tone || 'off'} />
    <span class="cut {tone}" title={entry.msg}>{entry.msg}</span>
    <span class="not-phone">{entry.node}</span>
    <span class="dim num">{moment(entry.time)}</span>
  </a>
{/each}
{#if log.data?.length === 0}<p class="dim">{t('No log entries.')}</p>{/if}

<style>
  a {
    display: flex;
    gap: var(--s-3);
    align-items: center;
    block-size: var(--row);
    padding-inline: var(--s-5);
    border-block-start: 1px solid var(--line);
    color: inherit;
    text-decoration: none;
    white-space: nowrap;
    outline-offset: -2px;
  }
  a:hover {
    background: var(--sunken);
  }
  .cut {
    flex: 1;
  }
</style>
