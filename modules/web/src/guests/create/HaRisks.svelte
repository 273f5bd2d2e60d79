<script lang="ts">
  // Warns of what would defeat high availability for a new guest.
  import type { ForecastData } from '../../api/answers';
  import { live } from '../../api/live.svelte';
  import { mayOn } from '../../api/session.svelte';
  import Icon from '../../ui/Icon.svelte';
  import { t } from '../../ui/words';
  import type { NodeRow } from '../guests';
  import type { Risk } from './risks';

  /** `found` are the risks besides the loss of quorum; their remedies change the plan's choices. */
  const { plan, found }: { plan: { nodes: NodeRow[]; node?: NodeRow; chosen: object }; found: Risk[] } = $props();

  const node = $derived(plan.node?.node ?? '');
  const forecast = live<ForecastData[]>(
    () => (node && plan.nodes.length > 1 && mayOn('/', 'Sys.Audit') ? `/cluster/ha/quorate/forecast?lose=${node}` : ''),
    60,
  );
  const quorum = $derived<Risk[]>(
    forecast.data?.[0]?.quorate === 0
      ? [{ text: t('Without {node} the cluster has no quorum, so nothing fails over. Add a node or a QDevice.', { node }) }]
      : [],
  );
  const risks = $derived([...quorum, ...found]);
</script>

<div role="status">
  {#if risks.length}
    <ul>
      {#each risks as { text, remedy } (text)}
        <li>
          <Icon shape="warn" tone="warn" />
          <span>
            {text}
            {#if remedy}<button type="button" class="link" onclick={() => Object.assign(plan.chosen, remedy.chosen)}>
                {remedy.label}
              </button>{/if}
          </span>
        </li>
      {/each}
    </ul>
  {/if}
</div>

<style>
  ul {
    display: grid;
    gap: var(--s-2);
    margin-block-start: var(--s-2);
    padding: var(--s-2) var(--s-3);
    border: 1px solid var(--warn-line);
    border-radius: var(--radius-m);
    background: var(--warn-ground);
  }
  li {
    display: flex;
    gap: var(--s-2);
    overflow-wrap: anywhere;
  }
</style>
