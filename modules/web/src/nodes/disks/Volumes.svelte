<script lang="ts">
  // The directories, volume groups, thin pools and ZFS pools on a node's disks.
  import type { DirectoryMount, LvmTree, PhysicalDisk, ThinPoolUsage, ZfsPoolUsage } from '../../api/answers';
  import { live } from '../../api/live.svelte';
  import { mayOn } from '../../api/session.svelte';
  import type { Column } from '../../ui/columns';
  import Icon from '../../ui/Icon.svelte';
  import Meter from '../../ui/Meter.svelte';
  import TableSection from '../../ui/TableSection.svelte';
  import { sizeOf } from '../../ui/units';
  import { t } from '../../ui/words';
  import { createVolume, isUnused, kindLabel, removeVolume, type Volume } from './disks';

  const { node, disks }: { node: string; disks: PhysicalDisk[] } = $props();

  const directories = live<DirectoryMount[]>(() => `/nodes/${node}/disks/directory`, 60);
  const groups = live<LvmTree>(() => `/nodes/${node}/disks/lvm`, 60);
  const thin = live<ThinPoolUsage[]>(() => `/nodes/${node}/disks/lvmthin`, 60);
  const pools = live<ZfsPoolUsage[]>(() => `/nodes/${node}/disks/zfs`, 60);
  const answers = [directories, groups, thin, pools];

  const rows = $derived<Volume[]>([
    ...(directories.data ?? []).map(each => ({ kind: 'directory' as const, name: each.path.replace(/.*\//, ''), on: each.device })),
    ...(groups.data?.children ?? []).map(each => ({
      kind: 'lvm' as const,
      name: each.name,
      on: each.children.map(disk => disk.name).join(', '),
      total: each.size,
      used: each.size - each.free,
    })),
    ...(thin.data ?? []).map(each => ({
      kind: 'lvmthin' as const,
      name: each.lv,
      group: each.vg,
      on: each.vg,
      total: each.lv_size,
      used: each.used,
    })),
    ...(pools.data ?? []).map(each => ({
      kind: 'zfs' as const,
      name: each.name,
      on: '',
      total: each.size,
      used: each.alloc,
      health: each.health,
    })),
  ]);

  const usageText = (each: Volume) => (each.total ? sizeOf(each.used ?? 0, each.total) : '');
  const columns: Column<Volume>[] = [
    { id: 'name', label: t('Name'), text: each => each.name },
    { id: 'kind', label: t('Type'), text: each => kindLabel(each.kind) },
    { id: 'on', label: t('Device'), text: each => each.on },
    { id: 'usage', label: t('Usage'), text: usageText, order: each => each.used ?? 0 },
    { id: 'health', label: t('Status'), text: each => each.health ?? '' },
  ];
  const modifies = mayOn('/', 'Sys.Modify');
  const actions = (each: Volume) => (modifies ? [{ label: t('Remove…'), danger: true, run: () => removeVolume(node, each) }] : []);
  const buttons = $derived(
    modifies && disks.some(isUnused) ? [{ label: t('Create on an unused disk'), run: () => createVolume(node, disks) }] : [],
  );
</script>

{#snippet on(each: Volume)}<span class="long">{each.on}</span>{/snippet}
{#snippet usage(each: Volume)}{#if each.total}<Meter share={(each.used ?? 0) / each.total} text={usageText(each)} />{/if}{/snippet}
{#snippet health(each: Volume)}{#if each.health && each.health !== 'ONLINE'}<Icon shape="warn" tone="bad" />&nbsp;{/if}{each.health ??
    ''}{/snippet}

<TableSection
  name="local-storage"
  title={t('Directories, LVM and ZFS')}
  of={answers.find(answer => answer.error) ?? answers.find(answer => !answer.data) ?? pools}
  {rows}
  key={each => `${each.kind} ${each.group} ${each.name}`}
  {columns}
  cells={{ on, usage, health }}
  {actions}
  {buttons}
  empty={t('None on this node. Each needs an unused disk.')}
/>

<style>
  .long {
    overflow-wrap: anywhere;
  }
</style>
