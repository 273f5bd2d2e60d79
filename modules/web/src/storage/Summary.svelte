<script lang="ts">
  // A storage's state on each node, its definition, and its usage over time.
  import type { DatastoreStatus } from '../api/answers';
  import { isOn } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { mayOn } from '../api/session.svelte';
  import { retentionText } from '../backup/retention';
  import Charts from '../charts/Charts.svelte';
  import type { Column } from '../ui/columns';
  import Icon from '../ui/Icon.svelte';
  import Meter from '../ui/Meter.svelte';
  import Section from '../ui/Section.svelte';
  import Table from '../ui/Table.svelte';
  import { sizeOf } from '../ui/units';
  import { t } from '../ui/words';
  import Encryption from './datastore/Encryption.svelte';
  import Figures from './datastore/Figures.svelte';
  import Maintenance from './datastore/Maintenance.svelte';
  import { contentOf, location, wordsOf, type Entry, type NodeState } from './definitions';
  import { contentName, kindOf } from './kinds';
  import { share } from './storages';
  import { DATASTORE, storagePath } from './volumes';

  /** `on` is the node whose figures are charted. */
  const { entry, on }: { entry: Entry; on?: NodeState } = $props();

  const { definition } = $derived(entry);
  const datastore = $derived(
    definition.type === DATASTORE &&
      ['Datastore.Audit', 'Datastore.Allocate'].some(privilege => mayOn(`/storage/${entry.name}`, privilege)),
  );
  const place = $derived(datastore && on?.active ? { storage: entry.name, node: on.node, shared: isOn(definition.shared) } : undefined);
  const maintained = live<DatastoreStatus>(() => (place ? `${storagePath(place)}/quorate/datastore` : ''), 5);

  const used = ({ row }: NodeState) => (row?.maxdisk ? sizeOf(row.disk, row.maxdisk) : '');
  const said = ({ word, reason }: NodeState) => (reason ? t('{what}: {why}', { what: word, why: reason }) : word);

  const columns: Column<NodeState>[] = [
    { id: 'node', label: t('Node'), text: state => state.node },
    { id: 'status', label: t('Status'), text: said },
    { id: 'usage', label: t('Usage'), text: used, order: ({ row }) => (row ? share(row) : 0) },
  ];

  const facts = $derived(
    [
      [t('Type'), kindOf(definition.type).label],
      [t('Path or target'), location(definition)],
      [t('Content'), contentOf(definition).map(contentName).join(', ')],
      [t('Shared'), isOn(definition.shared) ? t('yes') : t('no')],
      [t('Nodes'), wordsOf(definition.nodes).join(', ') || t('all nodes')],
      [t('Retention'), contentOf(definition).includes('backup') ? retentionText(String(definition['prune-backups'] ?? 'keep-all=1')) : ''],
    ].filter(([, value]) => value),
  );
</script>

{#snippet node(state: NodeState)}<span class="nowrap"><Icon shape={state.shape} tone={state.tone} /> {state.node}</span>{/snippet}
{#snippet status(state: NodeState)}<span class="written">{said(state)}</span>{/snippet}
{#snippet usage(state: NodeState)}{#if state.row?.maxdisk}<Meter share={share(state.row)} text={used(state)} />{/if}{/snippet}

<div class="columns c-main">
  <div class="stack">
    {#if place}<Maintenance {place} status={maintained} />{/if}
    <Section title={t('Nodes')}>
      <Table
        name="storage-nodes"
        label={t('Nodes')}
        rows={entry.states}
        key={state => state.node}
        {columns}
        cells={{ node, status, usage }}
      />
    </Section>
    {#if on?.active && on.row}<Charts id={on.row.id} path={storagePath(on.row)} total={on.row.maxdisk} busy={false} />{/if}
  </div>
  <div class="stack">
    {#if place}<Figures status={maintained} />{/if}
    {#if datastore}<Encryption storage={entry.name} />{/if}
    <Section title={t('Configuration')}>
      <dl class="props">
        {#each facts as [label, value] (label)}<div>
            <dt>{label}</dt>
            <dd>{value}</dd>
          </div>{/each}
      </dl>
    </Section>
  </div>
</div>
