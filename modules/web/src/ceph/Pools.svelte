<script lang="ts">
  import type { CephPool, CephPoolSettings, CrushRule } from '../api/answers';
  import { edits, filled } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { attempt } from '../frame/messages.svelte';
  import type { Choice } from '../ui/choice';
  import type { Column } from '../ui/columns';
  import { asValues, openForm, plain, type FormField } from '../ui/forms';
  import Meter from '../ui/Meter.svelte';
  import TableSection from '../ui/TableSection.svelte';
  import { percent, size } from '../ui/units';
  import { t } from '../ui/words';
  import { finished, mayChange } from './ceph';

  const { node }: { node: string } = $props();

  const pools = live<CephPool[]>(() => `/nodes/${node}/ceph/pool`, 15);
  const rules = live<CrushRule[]>(() => (mayChange() ? `/nodes/${node}/ceph/rules` : ''), 120);

  const SCALING = [
    { value: 'on', label: t('Automatic') },
    { value: 'warn', label: t('Warn only') },
    { value: 'off', label: t('Disabled') },
  ];

  const settings = (pool?: CephPool): FormField[] => [
    {
      name: 'size',
      label: t('Size (replicas)'),
      type: 'number',
      required: true,
      hint: t('Each replica is on a different node. With three, the pool tolerates 1 node failure.'),
      when: () => pool?.type !== 'erasure',
    },
    {
      name: 'min_size',
      label: t('Min. size'),
      type: 'number',
      required: true,
      hint: t('I/O stops when fewer replicas are available. With 1, a further failure loses data.'),
    },
    {
      name: 'crush_rule',
      label: t('CRUSH rule'),
      options: [...(pool ? [] : [{ value: '', label: t('default') }]), ...plain((rules.data ?? []).map(rule => rule.name))],
    },
    { name: 'pg_autoscale_mode', label: t('PG autoscaler'), options: [...(pool ? [] : [{ value: '', label: t('default') }]), ...SCALING] },
    { name: 'pg_num', label: t('Placement groups'), type: 'number', placeholder: '128', required: Boolean(pool) },
    {
      name: 'target_size_ratio',
      label: t('Target ratio'),
      type: 'number',
      hint: t('The expected size relative to other pools, for the autoscaler.'),
    },
  ];

  const add = () =>
    openForm({
      title: t('Add a pool'),
      action: t('Add'),
      fields: [
        { name: 'name', label: t('Name'), placeholder: 'vm-pool', required: true },
        ...settings(),
        { name: 'add_storages', label: t('Use as storage for guest disks'), type: 'check' },
      ],
      initial: { size: '3', min_size: '2', add_storages: '1' },
      save: values => finished(call('POST', `/nodes/${node}/ceph/pool`, filled(values))),
    });

  async function edit(pool: CephPool) {
    const path = `/nodes/${node}/ceph/pool/${encodeURIComponent(pool.pool_name)}`;
    openForm({
      title: t('Edit the pool {name}', { name: pool.pool_name }),
      text: t('A change of the size, the rule or the placement groups moves data. Fewer replicas tolerate fewer failures.'),
      action: t('Save'),
      danger: true,
      fields: settings(pool),
      initial: asValues(await call<CephPoolSettings>('GET', `${path}/status`)),
      // The method has no `delete`: Ceph takes the ratio 0 as none.
      save: (values, before) =>
        finished(
          call('PUT', path, edits(before, { ...values, target_size_ratio: values.target_size_ratio || (before.target_size_ratio && '0') })),
        ),
    });
  }

  const destroy = ({ pool_name: name }: CephPool) =>
    openForm({
      title: t('Destroy the pool {name}', { name }),
      text: t('All data in the pool is lost. This is refused while it contains guest disks.'),
      action: t('Destroy'),
      danger: true,
      typed: name,
      fields: [{ name: 'remove_storages', label: t('Remove the storages that use it'), type: 'check' }],
      initial: { remove_storages: '1' },
      save: values => finished(call('DELETE', `/nodes/${node}/ceph/pool/${encodeURIComponent(name)}`, values)),
    });

  const actions = (pool: CephPool): Choice[] => [
    { label: t('Edit…'), run: () => attempt(t('Could not change {name}', { name: pool.pool_name }), () => edit(pool)) },
    { label: t('Destroy…'), danger: true, run: () => destroy(pool) },
  ];

  const used = (pool: CephPool) => t('{size}, {share} used', { size: size(pool.bytes_used), share: percent(pool.percent_used) });
  const columns: Column<CephPool>[] = [
    { id: 'name', label: t('Name'), text: pool => pool.pool_name },
    { id: 'size', label: t('Size (replicas)'), text: pool => String(pool.size) },
    { id: 'min', label: t('Min. size'), text: pool => String(pool.min_size) },
    { id: 'pgs', label: t('Placement groups'), text: pool => String(pool.pg_num) },
    {
      id: 'scaling',
      label: t('PG autoscaler'),
      optional: true,
      text: pool => SCALING.find(each => each.value === pool.pg_autoscale_mode)?.label ?? '',
    },
    { id: 'rule', label: t('CRUSH rule'), text: pool => pool.crush_rule_name ?? '' },
    { id: 'usage', label: t('Usage'), text: used, order: pool => pool.bytes_used },
  ];
</script>

{#snippet usage(pool: CephPool)}<Meter share={pool.percent_used} text={used(pool)} />{/snippet}

<TableSection
  name="ceph-pools"
  title={t('Pools')}
  of={pools}
  rows={pools.data}
  key={pool => pool.pool_name}
  {columns}
  cells={{ usage }}
  actions={mayChange() ? actions : undefined}
  buttons={mayChange() ? [{ label: t('Add a pool'), run: add }] : []}
  empty={t('No pools yet. Guest disks are stored in a pool.')}
/>
