<script lang="ts">
  // The replicas that this cluster keeps for others.
  import type { ReplicaRow } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { label } from '../guests/guests';
  import type { Column } from '../ui/columns';
  import { say } from '../ui/messages';
  import TableSection from '../ui/TableSection.svelte';
  import { size } from '../ui/units';
  import { t } from '../ui/words';
  import { span } from './remote';
  import ReplicaPoints from './ReplicaPoints.svelte';

  const replicas = live<ReplicaRow[]>(() => '/cluster/remote-replicas', 5);

  const columns: Column<ReplicaRow>[] = [
    { id: 'guest', label: t('Guest'), text: row => label(row) },
    { id: 'remote', label: t('Remote'), text: row => row.remote },
    { id: 'node', label: t('Node'), text: row => row.node },
    { id: 'age', label: t('Age of the recovery point'), text: row => span(row.age), order: row => row.age ?? Infinity, right: true },
    { id: 'points', label: t('Recovery points'), text: row => String(row.points), order: row => row.points, right: true },
    { id: 'bytes', label: t('Size'), text: row => size(row.bytes), order: row => row.bytes, right: true },
    {
      id: 'problem',
      label: t('Status'),
      text: row => say(row, 'problem') || (row.activated ? t('in use as the guest') : row.points ? t('OK') : t('no recovery point')),
    },
  ];
</script>

<TableSection
  name="remote-replicas"
  title={t('Replicas kept for other clusters')}
  of={replicas}
  rows={replicas.data}
  key={row => String(row.vmid)}
  {columns}
  actions={replica => [{ label: t('Recovery points'), run: () => open(ReplicaPoints, { replica }) }]}
  empty={t('No other cluster replicates guests to this one.')}
/>
