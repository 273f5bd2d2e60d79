<script lang="ts">
  // One node: its state, its actions and its tabs.
  import type { HaDaemonRow } from '../api/answers';
  import { live, type Answer } from '../api/live.svelte';
  import { mayOn } from '../api/session.svelte';
  import { fenceChoices, FENCING, mayPower, type Connection } from '../fencing/power';
  import { cluster } from '../frame/clusterState.svelte';
  import { guestsIn, nodeSign, nodesIn, type Resource } from '../guests/guests';
  import { bySid } from '../ha/ha';
  import type { Overview } from '../impairments/impairments';
  import NodeNotices from '../impairments/NodeNotices.svelte';
  import { health, withFindings } from '../overview/health.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Lazy, { type Loader } from '../ui/Lazy.svelte';
  import Menu from '../ui/Menu.svelte';
  import Tabs from '../ui/Tabs.svelte';
  import { duration } from '../ui/units';
  import { t } from '../ui/words';
  import { nodeActions } from './actions';
  import Evacuation from './Evacuation.svelte';
  import { TABS, type NodeProperties } from './node';

  const { resources, id, tab }: { resources: Answer<Resource[]>; id: string; tab: string } = $props();

  const row = $derived(nodesIn(resources.data).find(each => each.node === id));
  const online = $derived(row?.status === 'online');
  const ha = live<Partial<Pick<HaDaemonRow, 'type' | 'node' | 'guests-left'>>[]>(
    () => (mayOn('/', 'Sys.Audit') ? '/cluster/ha/status/current' : ''),
    3,
  );
  const lrm = $derived(ha.data?.find(each => each.type === 'lrm' && each.node === id));
  const left = $derived(lrm?.['guests-left']);
  const inMaintenance = $derived(left !== undefined || cluster().maintenance.includes(id));
  const overview = live<Overview>(() => (mayOn('/', 'Sys.Audit') ? '/cluster/ha/quorate/impairments' : ''), 5);
  const impaired = $derived(overview.data?.nodes.find(each => each.node === id && each.impairments.length));

  const actions = $derived(row ? nodeActions(row, resources, inMaintenance) : []);
  const devices = live<Connection[]>(() => (mayOn('/', 'Sys.Audit') && mayPower(id) ? FENCING : ''), 30);
  const fencing = $derived(
    fenceChoices(id, online, devices.data, cluster().node).filter(choice => !actions.some(action => action.label === choice.label)),
  );
  const others = $derived(actions.filter(action => !action.main));
  /** The harshest come last: cutting the power of an online node, removing an offline one. */
  const more = $derived(online ? [...others, ...fencing] : [...fencing, ...others]);
  const usable = $derived(TABS.filter(each => each.allowed?.(`/nodes/${id}`) ?? true));
  const tabs = $derived(usable.map(each => ({ id: each.id, key: each.key, label: each.label() })));
  const shown = $derived(usable.find(each => each.id === tab.split('/')[0]));
  const load = $derived(shown?.load as Loader<NodeProperties> | undefined);

  const checked = health();
  const state = $derived.by(() => {
    if (!row || resources.error || resources.stale) {
      return { shape: 'unknown', tone: 'warn', word: t('unknown') } as const;
    }
    return nodeSign(row);
  });
</script>

{#if !row}
  <div class="head"><h1>{id}</h1></div>
  <Awaited of={resources} rows={8} />
  {#if resources.data}<p class="empty">{t('Node {id} does not exist.', { id })} <a href="#/">{t('Overview')}</a></p>{/if}
{:else}
  <div class="head">
    <Icon {...withFindings(state, checked.findings({ node: id }))} />
    <h1>{id}</h1>
    <span class="dim">{state.shape === 'ok' && row.uptime ? t('online for {time}', { time: duration(row.uptime) }) : state.word}</span>
    {#if inMaintenance}<span class="badge is-warn">{t('maintenance mode')}</span>{/if}
    <div class="actions">
      {#each actions.filter(action => action.main) as action (action.label)}<button class="button" onclick={action.run}>
          {action.label}
        </button>{/each}
      {#if more.length}<Menu label={t('More')} about={id} choices={more} />{/if}
    </div>
  </div>
  <Tabs base="node/{encodeURIComponent(id)}" {tabs} current={shown?.id ?? tab} label={t('Pages of {node}', { node: id })} />
  {#if online && left && !ha.error}<Evacuation node={id} {left} {resources} />{/if}
  {#if impaired}<NodeNotices entry={impaired} guests={bySid(guestsIn(resources.data))} />{/if}
  {#if !load}
    <p class="empty">{t('Page not found.')} <a href="#/node/{id}">{t('Summary')}</a></p>
  {:else if online || shown?.offline}
    <Lazy {load} properties={{ node: id, path: `/nodes/${id}`, online, resources }} />
  {:else}
    <p class="empty">{t('{node} is offline. This page is available when the node is back.', { node: id })}</p>
  {/if}
{/if}

<style>
  .actions {
    flex-wrap: wrap;
  }
</style>
