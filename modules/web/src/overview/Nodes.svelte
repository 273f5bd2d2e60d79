<script lang="ts">
  // The nodes, and the effect of each one's failure.
  import { live, type Answer } from '../api/live.svelte';
  import { cluster } from '../frame/clusterState.svelte';
  import { guestsIn, nodeSign, nodesIn, type NodeRow, type Resource } from '../guests/guests';
  import Icon from '../ui/Icon.svelte';
  import Meter from '../ui/Meter.svelte';
  import { percent, sizeOf } from '../ui/units';
  import { t } from '../ui/words';
  import { consequence, type Forecast } from './forecast';
  import { health, membershipChanged, withFindings } from './health.svelte';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  /** A longer list begins with only the nodes that stand out. */
  const LISTED = 12;

  const checked = health();
  const nodes = $derived(nodesIn(resources.data));
  const running = $derived(guestsIn(resources.data).filter(guest => guest.status === 'running'));
  const foreseeable = $derived(nodes.length > 1 && cluster().quorate);
  const forecasts = live<Forecast[]>(() => (foreseeable ? '/cluster/ha/quorate/forecast' : ''), 20);

  function impactOf({ node }: NodeRow) {
    const valid = !forecasts.error && !forecasts.stale && forecasts.at >= membershipChanged();
    const forecast = valid ? forecasts.data?.find(one => one.lost.length === 1 && one.lost[0] === node) : undefined;
    return forecast && consequence(forecast);
  }

  // HA's state of a node changes only after the request, which the finding reports at once.
  const inMaintenance = ({ node }: NodeRow) =>
    cluster().maintenance.includes(node) || checked.findings({ node }).some(finding => finding.id === `ha/maintenance:${node}`);
  const standsOut = (node: NodeRow) => node.status !== 'online' || node.unresponsive || inMaintenance(node) || impactOf(node)?.wrong;

  let all = $state(false);
  const shown = $derived(
    all || nodes.length <= LISTED ? nodes : [...nodes.filter(standsOut), ...nodes.filter(node => !standsOut(node))].slice(0, LISTED),
  );
</script>

<table class="table" aria-label={t('Nodes')}>
  <thead>
    <tr><th>{t('Node')}</th><th>{t('Running')}</th><th>{t('CPU')}</th><th>{t('Memory')}</th><th>{t('Impact of a failure')}</th></tr>
  </thead>
  <tbody>
    {#each shown as node (node.id)}
      {const online = $derived(node.status === 'online' && !node.unresponsive)}
      {const impact = $derived(impactOf(node))}
      <tr>
        <td>
          <span class="nowrap">
            {#if resources.stale}<Icon shape="unknown" tone="off" word={t('status unknown')} />{:else}<Icon
                {...withFindings(nodeSign(node), checked.findings({ node: node.node }))}
              />{/if}
            <a class="name" href="#/node/{node.node}">{node.node}</a>
          </span>
          {#if inMaintenance(node)}<span class="badge is-warn">{t('maintenance')}</span>{/if}
        </td>
        <td class="num" data-label={online ? t('Running') : undefined}>
          {online ? running.filter(guest => guest.node === node.node).length : ''}
        </td>
        <td class="num" data-label={online ? t('CPU') : undefined}>
          {#if online && node.maxcpu && node.cpu !== undefined}<Meter share={node.cpu} text={percent(node.cpu)} />{/if}
        </td>
        <td class="num" data-label={online ? t('Memory') : undefined}>
          {#if online && node.maxmem && node.mem !== undefined}<Meter
              share={node.mem / node.maxmem}
              text={sizeOf(node.mem, node.maxmem)}
            />{/if}
        </td>
        <td class="wide" data-label={online && impact ? t('Impact of a failure:') : undefined}>
          {#if !online}
            {node.unresponsive ? t('not responding') : t('currently offline')}
          {:else if impact}
            <a href="#/what-if?lose={node.node}">
              {#if impact.wrong}<Icon shape="warn" tone="warn" />{/if}
              {impact.text}
            </a>
          {:else if forecasts.error}
            <span class="dim" title={forecasts.error.message}>{t('no forecast')}</span>
          {/if}
        </td>
      </tr>
    {/each}
  </tbody>
</table>
{#if shown.length < nodes.length}<p class="last"><button class="link" onclick={() => (all = true)}>{t('All nodes')}</button></p>{/if}
