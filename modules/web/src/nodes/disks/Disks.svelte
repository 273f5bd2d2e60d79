<script lang="ts">
  import type { PhysicalDisk } from '../../api/answers';
  import { live } from '../../api/live.svelte';
  import { call, isRoot, mayOn } from '../../api/session.svelte';
  import { confirm, open } from '../../frame/dialogs.svelte';
  import type { Choice } from '../../ui/choice';
  import type { Column } from '../../ui/columns';
  import Icon from '../../ui/Icon.svelte';
  import TableSection from '../../ui/TableSection.svelte';
  import { percent, size } from '../../ui/units';
  import { t } from '../../ui/words';
  import type { NodeProperties } from '../node';
  import { diskLabel, diskUsage, finished, isUnused } from './disks';
  import Smart from './Smart.svelte';
  import Volumes from './Volumes.svelte';

  const { node, path }: NodeProperties = $props();

  const disks = live<PhysicalDisk[]>(() => `${path}/disks/list?include-partitions=1`, 120);

  const initialise = (disk: PhysicalDisk) =>
    confirm({
      title: t('Initialize {disk} on {node} with GPT', { disk: disk.devpath, node }),
      text: t('An empty partition table is written to the disk.'),
      lines: [diskLabel(disk)],
      action: t('Initialize'),
      run: () => finished(call('POST', `${path}/disks/initgpt`, { disk: disk.devpath })),
    });

  const wipe = (disk: PhysicalDisk) =>
    confirm({
      title: t('Wipe {disk} on {node}', { disk: disk.devpath, node }),
      text: t('All data on it is lost. This is refused while it is in use.'),
      lines: [`${diskLabel(disk)}, ${diskUsage(disk)}`],
      typed: disk.devpath,
      action: t('Wipe'),
      run: () => finished(call('PUT', `${path}/disks/wipedisk`, { disk: disk.devpath })),
    });

  function actions(disk: PhysicalDisk): Choice[] {
    const whole = disk.type !== 'partition';
    const offered: [boolean, Choice][] = [
      [whole && mayOn('/', 'Sys.Audit'), { label: t('Show SMART values'), run: () => open(Smart, { node, disk: disk.devpath }) }],
      [whole && isUnused(disk) && mayOn('/', 'Sys.Modify'), { label: t('Initialize with GPT…'), run: () => initialise(disk) }],
      [!disk.mounted && isRoot(), { label: t('Wipe…'), danger: true, run: () => wipe(disk) }],
    ];
    return offered.flatMap(([allowed, choice]) => (allowed ? [choice] : []));
  }

  const smart = (disk: PhysicalDisk) => (disk.health === 'UNKNOWN' ? t('unknown') : (disk.health ?? ''));
  const columns: Column<PhysicalDisk>[] = [
    { id: 'devpath', label: t('Device'), text: disk => disk.devpath },
    { id: 'type', label: t('Type'), text: disk => disk.type },
    { id: 'used', label: t('Usage'), text: diskUsage },
    { id: 'size', label: t('Size'), right: true, text: disk => size(disk.size), order: disk => disk.size },
    { id: 'model', label: t('Model'), text: disk => disk.model ?? '' },
    { id: 'serial', label: t('Serial number'), optional: true, text: disk => disk.serial ?? '' },
    { id: 'health', label: 'SMART', text: smart },
    {
      id: 'wearout',
      label: t('Wearout'),
      right: true,
      text: disk => (typeof disk.wearout === 'number' ? percent(1 - disk.wearout / 100) : ''),
    },
  ];
</script>

{#snippet health(disk: PhysicalDisk)}{#if disk.health && !/^(?:PASSED|OK|UNKNOWN)$/i.test(disk.health)}<Icon
      shape="warn"
      tone="bad"
    />&nbsp;{/if}{smart(disk)}{/snippet}

<TableSection
  name="disks"
  title={t('Disks')}
  of={disks}
  rows={disks.data}
  key={disk => disk.devpath}
  {columns}
  cells={{ health }}
  {actions}
  empty={t('The node reports no disks.')}
/>
{#if mayOn('/', 'Sys.Audit')}<Volumes {node} disks={disks.data ?? []} />{/if}
