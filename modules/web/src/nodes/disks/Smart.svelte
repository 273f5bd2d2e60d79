<script lang="ts">
  import type { SmartAttribute, SmartData } from '../../api/answers';
  import { live } from '../../api/live.svelte';
  import Awaited from '../../ui/Awaited.svelte';
  import type { Column } from '../../ui/columns';
  import Dialog from '../../ui/Dialog.svelte';
  import Table from '../../ui/Table.svelte';
  import { t } from '../../ui/words';

  const { node, disk, close }: { node: string; disk: string; close: () => void } = $props();

  const smart = live<SmartData>(() => `/nodes/${node}/disks/smart?disk=${encodeURIComponent(disk)}`, 300);
  const labels = {
    name: t('Attribute'),
    id: t('ID'),
    raw: t('Raw value'),
    value: t('Value'),
    worst: t('Worst'),
    threshold: t('Threshold'),
    fail: t('Failing'),
  };
  const columns = Object.entries(labels).map(([id, label]): Column<SmartAttribute> => ({
    id,
    label,
    text: row => String(row[id as keyof typeof labels]),
  }));
</script>

<Dialog title={t('SMART values of {disk} on {node}', { disk, node })} wide {close}>
  <Awaited of={smart} rows={6} />
  {#if smart.data}
    <p>{t('Overall status: {status}', { status: smart.data.health })}</p>
    {#if smart.data.attributes}<Table
        name="smart"
        label="SMART"
        rows={smart.data.attributes}
        key={row => `${row.id} ${row.name}`}
        {columns}
      />{:else}<pre>{smart.data.text}</pre>{/if}
  {/if}
</Dialog>

<style>
  pre {
    margin: 0;
    font: var(--t-s) / 1.6 var(--mono);
    white-space: pre-wrap;
  }
</style>
