<script lang="ts">
  // Each guest's last backup, and the guests that no job covers.
  import type { UncoveredGuest } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { nodesTime } from '../api/request';
  import { mayOn } from '../api/session.svelte';
  import { openLazily } from '../frame/dialogs.svelte';
  import { label, type Guest } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import type { Choice } from '../ui/choice';
  import type { Column } from '../ui/columns';
  import Table from '../ui/Table.svelte';
  import { duration, moment } from '../ui/units';
  import { t } from '../ui/words';
  import { isEnabled, text, type Job } from './jobs';
  import Result from './Result.svelte';
  import { guestOutcome, type GuestResult, type Outcome } from './results';

  const { guests, results, jobs, running }: { guests: Guest[]; results: GuestResult[]; jobs: Job[]; running: Map<string, string> } =
    $props();

  interface Row {
    guest: Guest;
    success: number;
    age: string;
    jobs: string;
    covered: boolean;
    outcome: Outcome;
  }

  const missing = live<UncoveredGuest[]>(() => '/cluster/backup-info/not-backed-up', 15);
  const uncovered = $derived(new Set(missing.data?.map(each => Number(each.vmid))));
  const recorded = $derived(new Map(results.map(result => [result.vmid, result])));

  function rowOf(guest: Guest, result: GuestResult): Row {
    const own = jobs.filter(job => result.jobs.includes(job.id) && isEnabled(job)).map(job => text(job, 'comment') || job.id);
    const covered = !uncovered.has(guest.vmid);
    const success = result.success ?? 0;
    const without = own.length ? t('{jobs} (cannot run)', { jobs: own.join(', ') }) : t('not in any backup job');
    return {
      guest,
      success,
      age: success ? duration(nodesTime() / 1000 - success) : '',
      covered,
      jobs: covered ? own.join(', ') : without,
      outcome: guestOutcome(result, running.get(guest.node)),
    };
  }

  const troubled = (row: Row) => row.outcome.shape === 'warn';
  const all = $derived(
    guests
      .flatMap(guest => (recorded.has(guest.vmid) ? [rowOf(guest, recorded.get(guest.vmid) as GuestResult)] : []))
      .sort((a, b) => Number(troubled(b)) - Number(troubled(a))),
  );
  const views = $derived([
    { label: t('All'), rows: all },
    { label: t('Failed or missed'), rows: all.filter(troubled) },
    ...(missing.data ? [{ label: t('Not in any backup job'), rows: all.filter(row => !row.covered) }] : []),
  ]);

  let view = $state(0);
  const rows = $derived(views[view]?.rows ?? all);

  const columns: Column<Row>[] = [
    { id: 'guest', label: t('Guest'), text: row => label(row.guest) },
    { id: 'node', label: t('Node'), text: row => row.guest.node },
    { id: 'jobs', label: t('Job'), text: row => row.jobs },
    { id: 'last', label: t('Last backup'), text: row => (row.success ? moment(row.success) : ''), order: row => row.success },
    { id: 'age', label: t('Age'), text: row => row.age, order: row => -row.success, right: true },
    { id: 'result', label: t('Last result'), text: row => row.outcome.word },
  ];

  const actions = ({ guest }: Row): Choice[] =>
    mayOn(`/vms/${guest.vmid}`, 'VM.Backup') && guest.status !== 'unknown'
      ? [{ label: t('Back up now…'), run: () => openLazily(() => import('./BackUp.svelte'), { guests: [guest] }) }]
      : [];
</script>

{#snippet guest(row: Row)}<a class="name" href="#/guest/{row.guest.vmid}/backup">{row.guest.name}</a>
  <span class="dim num">{row.guest.vmid}</span>{/snippet}
{#snippet result(row: Row)}<Result outcome={row.outcome} />{/snippet}

{#if missing.error}<Awaited of={missing} />{/if}
<div class="spans notes">
  {#each views as each, index (index)}<button class="link" aria-pressed={view === index} onclick={() => (view = index)}>
      {each.label} ({each.rows.length})
    </button>{/each}
</div>
{#if rows.length}
  <Table
    name="last-backups"
    label={t('Last backup of each guest')}
    {rows}
    key={row => row.guest.id}
    {columns}
    cells={{ guest, result }}
    {actions}
  />
{:else}
  <p class="empty">{t('Nothing matches the filter.')}</p>
{/if}
