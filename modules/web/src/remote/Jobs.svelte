<script lang="ts">
  // The jobs that replicate guests to other clusters, and each guest's last sync.
  import type { RemoteJobRow, RemoteSyncRow } from '../api/answers';
  import { edits, filled } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import { guestsIn, label, type Resource } from '../guests/guests';
  import type { Choice } from '../ui/choice';
  import type { Column } from '../ui/columns';
  import { asValues, openForm, plain, type FormField } from '../ui/forms';
  import TableSection from '../ui/TableSection.svelte';
  import { size } from '../ui/units';
  import { t } from '../ui/words';
  import { mayModify, refresh } from './pairing';
  import { span, syncOf } from './remote';
  import Status from './Status.svelte';

  /** `targets`: the remotes that this cluster has a token for. */
  const { targets, resources }: { targets: string[]; resources: Resource[] } = $props();

  const jobs = live<RemoteJobRow[]>(() => '/cluster/remote-replication', 10);
  const syncs = live<RemoteSyncRow[]>(() => '/cluster/remote-replication/status', 5);
  const guests = $derived(new Map(guestsIn(resources).map(guest => [guest.vmid, guest])));

  const fields: FormField[] = [
    { name: 'guests', label: t('Guests'), placeholder: '100,101' },
    { name: 'pool', label: t('Pool'), hint: t('Instead of a list of guests.') },
    { name: 'schedule', label: t('Schedule'), known: ['*/1', '*/5', '*/15', 'hourly'], placeholder: '*/15' },
    { name: 'rate', label: t('Rate limit, MB/s'), type: 'number', placeholder: t('unlimited') },
    { name: 'comment', label: t('Comment') },
  ];

  const add = () =>
    openForm({
      title: t('Add a replication job'),
      action: t('Add'),
      fields: [{ name: 'remote', label: t('Remote'), options: plain(targets) }, ...fields],
      save: values => call('POST', '/cluster/remote-replication', filled(values)).then(refresh),
    });

  const edit = (row: RemoteJobRow) =>
    openForm({
      title: t('Edit the replication of {name}', { name: row.job }),
      action: t('Save'),
      fields: [...fields, { name: 'disable', label: t('Disabled'), type: 'check' }],
      initial: asValues(row),
      save: (values, before) =>
        call('PUT', `/cluster/remote-replication/jobs/${row.job}`, { ...edits(before, values), digest: row.digest }).then(refresh),
    });

  const remove = ({ job }: RemoteJobRow) =>
    confirm({
      title: t('Remove the replication of {name}', { name: job }),
      text: t('The remote keeps its recovery points, but gets no new ones.'),
      action: t('Remove'),
      run: () => call('DELETE', `/cluster/remote-replication/jobs/${job}`).then(refresh),
    });

  const jobActions = (row: RemoteJobRow): Choice[] =>
    mayModify()
      ? [
          { label: t('Edit…'), run: () => edit(row) },
          { label: t('Remove…'), danger: true, run: () => remove(row) },
        ]
      : [];

  const sync = ({ node, guest, remote, job }: RemoteSyncRow) =>
    attempt(t('Could not change the replication job {job}', { job }), () =>
      call('POST', `/nodes/${node}/remote-replication/${guest}/sync`, { remote }).then(refresh),
    );

  const jobColumns: Column<RemoteJobRow>[] = [
    { id: 'job', label: t('Job'), text: row => row.job },
    { id: 'remote', label: t('Remote'), text: row => row.remote ?? '' },
    { id: 'guests', label: t('Guests'), text: row => row.guests ?? t('pool {pool}', { pool: row.pool ?? '' }) },
    { id: 'schedule', label: t('Schedule'), text: row => (row.disable ? t('disabled') : row.schedule) },
    { id: 'comment', label: t('Comment'), text: row => row.comment ?? '' },
  ];

  const syncColumns: Column<RemoteSyncRow>[] = [
    { id: 'guest', label: t('Guest'), text: row => label(guests.get(row.guest) ?? { name: '', vmid: row.guest }) },
    { id: 'remote', label: t('Remote'), text: row => row.remote },
    { id: 'status', label: t('Status'), text: row => syncOf(row).word },
    { id: 'age', label: t('Age of the recovery point'), text: row => span(row.age), order: row => row.age ?? Infinity, right: true },
    {
      id: 'bytes',
      label: t('Sent'),
      text: row => (row.bytes === undefined ? '' : size(row.bytes)),
      order: row => row.bytes ?? 0,
      right: true,
    },
    { id: 'duration', label: t('Duration'), text: row => span(row.duration), order: row => row.duration ?? 0, right: true },
  ];
</script>

{#snippet status(row: RemoteSyncRow)}<Status sign={syncOf(row)} />{/snippet}

<TableSection
  name="remote-jobs"
  title={t('Replication jobs')}
  of={jobs}
  rows={jobs.data}
  key={row => row.job}
  columns={jobColumns}
  actions={jobActions}
  buttons={mayModify() && targets.length ? [{ label: t('Add a replication job'), run: add }] : []}
  empty={targets.length ? t('No guest is replicated to another cluster.') : t('Add a remote first.')}
/>
{#if jobs.data?.length}
  <TableSection
    name="remote-syncs"
    title={t('Last syncs')}
    of={syncs}
    rows={syncs.data}
    key={row => `${row.job} ${row.guest}`}
    columns={syncColumns}
    cells={{ status }}
    actions={row => (mayOn(`/vms/${row.guest}`, 'VM.Replicate') ? [{ label: t('Sync now'), run: () => sync(row) }] : [])}
    empty={t('The jobs cover no guest that this cluster owns.')}
  />
{/if}
