<script lang="ts">
  import type { ReplicaPointRow, ReplicaRow } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { label } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import Dialog from '../ui/Dialog.svelte';
  import Table from '../ui/Table.svelte';
  import { duration, moment, size } from '../ui/units';
  import { t } from '../ui/words';

  const { replica, close }: { replica: ReplicaRow; close: () => void } = $props();

  const points = live<ReplicaPointRow[]>(() => `/cluster/remote-replicas/${replica.vmid}/points`, 10);

  const columns: Column<ReplicaPointRow>[] = [
    { id: 'taken', label: t('Time'), text: row => moment(row.taken), order: row => row.taken },
    { id: 'age', label: t('Age'), text: row => duration(row.age), order: row => row.age, right: true },
    { id: 'bytes', label: t('Size'), text: row => size(row.bytes), order: row => row.bytes, right: true },
    { id: 'point', label: 'ID', text: row => (row.suspect ? t('{point} (suspect)', { point: row.point }) : row.point) },
  ];
</script>

<Dialog title={t('Recovery points of {name}', { name: label(replica) })} wide {close}>
  <Awaited of={points} />
  {#if points.data}<Table name="recovery-points" label={t('Recovery points')} rows={points.data} key={row => row.point} {columns} />{/if}
</Dialog>
