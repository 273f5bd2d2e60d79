<script lang="ts">
  // How each node would be fenced, and the devices for it.
  import { isRoot } from '../api/session.svelte';
  import { live } from '../api/live.svelte';
  import { cluster } from '../frame/clusterState.svelte';
  import { open } from '../frame/dialogs.svelte';
  import type { NodeRow } from '../guests/guests';
  import { mayChange } from '../ha/ha';
  import Problem from '../ha/Problem.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import { grouped } from '../ui/grouped';
  import Icon from '../ui/Icon.svelte';
  import { coded, say, translated, type Coded } from '../ui/messages';
  import Section from '../ui/Section.svelte';
  import Table from '../ui/Table.svelte';
  import { moment } from '../ui/units';
  import { t, yesNo } from '../ui/words';
  import Devices from './Devices.svelte';
  import OptionsDialog from './OptionsDialog.svelte';
  import { fenceChoices, type Connection } from './power';
  import TestDevice from './TestDevice.svelte';

  const { nodes }: { nodes: NodeRow[] } = $props();

  const connections = live<Connection[]>(() => '/cluster/ha/quorate/fencing', 5);

  /** Each node's connections; all of them have the node's settings and drill. */
  const rows = $derived([...grouped(connections.data ?? [], row => row.node).values()]);
  const common = $derived(connections.data?.[0]?.['cluster-options']);

  /** The end of a warning that the button replaces. */
  function warningText(row: Connection): string {
    const { problem, remedy } = (coded(row, 'warning')?.args ?? {}) as Partial<Record<string, Coded>>;
    if (!problem || !remedy?.code.startsWith('fence.test.')) {
      return say(row, 'warning');
    }
    const first = remedy.args.first as Coded | undefined;
    return first ? t('{what}: {why}', { what: translated(problem), why: translated(first) }) : translated(problem);
  }

  const STATES: Record<string, string> = {
    verified: t('verified'),
    unverified: t('not verified'),
    lying: t('reports a wrong power state'),
    ineffective: t('ineffective'),
    disabled: t('disabled'),
  };

  const isOnline = (node: string) => nodes.some(row => row.node === node && row.status === 'online');
  const connectionText = (row: Connection) =>
    row.state === 'none' ? t('no fence device') : t('{device}: {state}', { device: row.switch, state: STATES[row.state] ?? row.state });
  const checked = (own: Connection[]) => Math.max(...own.map(row => row.checked ?? 0));
  const drillText = ([{ drill }]: Connection[]) =>
    drill ? `${drill.passed ? t('passed') : t('failed')}, ${moment(drill.time)}` : t('no drill recorded');

  const columns: Column<Connection[]>[] = [
    { id: 'node', label: t('Node'), text: ([row]) => row.node },
    { id: 'devices', label: t('Fence devices'), text: own => own.map(connectionText).join('; ') },
    { id: 'checked', label: t('Last test'), text: own => (checked(own) ? moment(checked(own)) : ''), order: checked },
    { id: 'drill', label: t('Last drill'), text: drillText, order: ([row]) => row.drill?.time ?? 0 },
    { id: 'delay', label: t('Fencing delay'), text: ([row]) => `${row.delay}\u00a0s`, right: true },
    { id: 'power-on', label: t('Power on after fencing'), text: ([row]) => yesNo(row['power-on']) },
  ];

  const actions = ([{ node, options }]: Connection[]) => [
    ...(isRoot() && options ? [{ label: t('Fencing options…'), run: () => open(OptionsDialog, { node, options }) }] : []),
    ...(nodes.length ? fenceChoices(node, isOnline(node), connections.data, cluster().node) : []),
  ];
</script>

{#snippet end()}{#if isRoot() && common}<button class="link" onclick={() => open(OptionsDialog, { options: common })}>
      {t('Fencing options…')}
    </button>{/if}{/snippet}
{#snippet node([row]: Connection[])}
  <a class="name nowrap" href="#/node/{row.node}">{row.node}</a>
  {#if nodes.length && !isOnline(row.node)}<span class="badge is-bad">{t('offline')}</span>{/if}
{/snippet}
{#snippet devices(own: Connection[])}
  {#each own as row, index (index)}
    <p>
      {#if row.usable && !row.warning}<Icon shape="ok" tone="ok" />{/if}
      {connectionText(row)}
      {#if own.length > 1 && row.priority}<span class="dim">{t('priority {priority}', { priority: row.priority })}</span>{/if}
    </p>
    <Problem text={warningText(row)} />
    {#if row.warning && mayChange() && row.state !== 'disabled'}<p>
        <button class="link" onclick={() => open(TestDevice, { device: row.switch.split('/')[0] })}>
          {t('Test {device}', { device: row.switch })}
        </button>
      </p>{/if}
  {/each}
  {#if !own.some(row => row.usable)}<p class="dim">
      {t('Failover needs storage fencing, or waits for the lease or HA lock to expire.')}
    </p>{/if}
{/snippet}
{#snippet drill(own: Connection[])}<span class="nowrap">{drillText(own)}</span>{#if own[0].drill?.passed === 0}<Problem
      text={say(own[0].drill, 'detail')}
    />{/if}{/snippet}

<Section title={t('Fencing by node')} {end}>
  <Awaited of={connections} />
  {#if rows.length}<Table
      name="fencing"
      label={t('Fencing by node')}
      {rows}
      key={([row]) => row.node}
      {columns}
      cells={{ node, devices, drill }}
      {actions}
    />{/if}
</Section>
<Devices nodes={nodes.map(row => row.node)} />
