<script lang="ts">
  // A datastore's jobs.
  import type { DatastoreStatus, MaintenanceStatus } from '../../api/answers';
  import { lookAgain, type Answer } from '../../api/live.svelte';
  import { mayOn } from '../../api/session.svelte';
  import Result from '../../backup/Result.svelte';
  import { openLazily } from '../../frame/dialogs.svelte';
  import { attempt } from '../../frame/messages.svelte';
  import type { Column } from '../../ui/columns';
  import TableSection from '../../ui/TableSection.svelte';
  import { moment } from '../../ui/units';
  import { t } from '../../ui/words';
  import type { Location } from '../volumes';
  import { collect, jobName, jobOutcome, verifyAll } from './maintenance';

  const { place, status }: { place: Location; status: Answer<DatastoreStatus> } = $props();

  const columns: Column<MaintenanceStatus>[] = [
    { id: 'job', label: t('Job'), text: jobName },
    { id: 'schedule', label: t('Schedule'), text: job => job.schedule ?? t('never') },
    { id: 'next', label: t('Next run'), text: job => (job['next-run'] && !job.running ? moment(job['next-run']) : '') },
    { id: 'result', label: t('Last result'), text: job => jobOutcome(job, status.data?.damaged).word },
  ];

  const start = (job: (on: Location) => Promise<string>) =>
    attempt(t('Could not start the job on {storage}', { storage: place.storage }), async () => {
      await job(place);
      lookAgain(/tasks|datastore/);
    });

  function sync() {
    const node = status.data?.jobs.find(each => each.job === 'sync')?.node ?? place.node;
    return openLazily(() => import('./Sync.svelte'), { place: { ...place, node }, usual: status.data?.['sync-to'] ?? '' });
  }

  const starts = [
    { label: t('Collect garbage'), run: () => start(collect) },
    { label: t('Verify all'), run: () => start(verifyAll) },
    { label: t('Sync…'), run: sync },
  ];
  const buttons = $derived(
    status.data && !status.data['read-only'] && mayOn(`/storage/${place.storage}`, 'Datastore.Allocate') ? starts : [],
  );
</script>

{#snippet result(job: MaintenanceStatus)}<Result outcome={jobOutcome(job, status.data?.damaged)} />{/snippet}

<TableSection
  name="datastore-jobs"
  title={t('Maintenance')}
  of={status}
  rows={status.data?.jobs}
  key={job => job.job}
  {columns}
  cells={{ result }}
  fixedOrder
  empty={t('This datastore is read-only, so it has no jobs.')}
  {buttons}
  primary={false}
/>
