<script lang="ts">
  // The guests of a backup job, and which of their disks it backs up.
  import type { BackupJobContents, BackupJobVolume } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { label } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import Dialog from '../ui/Dialog.svelte';
  import Icon from '../ui/Icon.svelte';
  import Table from '../ui/Table.svelte';
  import { say } from '../ui/messages';
  import { t } from '../ui/words';
  import { nameOf, type Job } from './jobs';

  const { job, close }: { job: Job; close: () => void } = $props();

  type Row = BackupJobVolume & { guest: string };

  const answer = live<BackupJobContents>(() => `/cluster/backup/${encodeURIComponent(job.id)}/included_volumes`, 30);
  const rows = $derived(
    answer.data?.children.flatMap(({ id, name, children }) => children.map(disk => ({ ...disk, guest: label({ name, vmid: id }) }))),
  );

  const said = (row: Row) => (row.included ? t('yes') : t('{what}: {why}', { what: t('no'), why: say(row, 'reason') }));
  const columns: Column<Row>[] = [
    { id: 'guest', label: t('Guest'), text: row => row.guest },
    { id: 'disk', label: t('Disk'), text: row => row.id },
    { id: 'volume', label: t('Volume'), text: row => row.name },
    { id: 'included', label: t('Included'), text: said },
  ];
</script>

{#snippet volume(row: Row)}<span class="written">{row.name}</span>{/snippet}
{#snippet included(row: Row)}<Icon shape={row.included ? 'ok' : 'close'} tone={row.included ? 'ok' : 'off'} /> {said(row)}{/snippet}

<Dialog title={t('Disks of the backup job {job}', { job: nameOf(job) })} wide {close}>
  <Awaited of={answer} />
  {#if rows?.length}
    <Table
      name="included-disks"
      label={t('Included disks')}
      {rows}
      key={row => `${row.guest} ${row.id}`}
      {columns}
      cells={{ volume, included }}
    />
  {:else if rows}
    <p>{t('The job selects no guest that has a disk.')}</p>
  {/if}
</Dialog>
