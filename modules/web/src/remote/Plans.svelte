<script lang="ts">
  // The recovery plans, each with its last results.
  import type { GuestResult, PlanStatus, RunResult } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { label } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import { say } from '../ui/messages';
  import TableSection from '../ui/TableSection.svelte';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';
  import { addPlan, mayEdit, planActions, problemsOf } from './plans';
  import { kindOf, outcomeOf, placeOf, resultOf, span } from './remote';
  import Status from './Status.svelte';

  const { targets }: { targets: string[] } = $props();

  const plans = live<PlanStatus[]>(() => '/cluster/recovery-plans', 5);

  /** A run, or one of its guests. */
  interface Row {
    run: RunResult;
    guest?: GuestResult;
  }

  const rowsOf = (plan: PlanStatus): Row[] => plan.results.flatMap(run => [{ run }, ...run.guests.map(guest => ({ run, guest }))]);
  const signOf = ({ run, guest }: Row) => (guest ? resultOf(guest) : outcomeOf(run));

  const columns: Column<Row>[] = [
    { id: 'run', label: t('Last results'), text: ({ run, guest }) => (guest ? '' : `${kindOf(run.kind)}, ${moment(run.started)}`) },
    { id: 'guest', label: t('Guest'), text: ({ guest }) => (guest ? label(guest) : '') },
    { id: 'status', label: t('Status'), text: row => signOf(row).word },
    { id: 'age', label: t('Age of the recovery point'), text: ({ guest }) => span(guest?.['point-age']), right: true },
  ];
</script>

{#snippet status(row: Row)}<Status sign={signOf(row)} />{/snippet}

<Awaited of={plans} />
{#each plans.data ?? [] as plan (plan.plan)}
  <TableSection
    name="recovery-results"
    title={plan.plan}
    about={plan.error ? say(plan, 'error') : placeOf(plan)}
    of={plans}
    rows={rowsOf(plan)}
    key={({ run, guest }) => `${run.id} ${guest?.identity}`}
    {columns}
    cells={{ status }}
    fixedOrder
    buttons={planActions(plan)}
    primary={false}
    empty={t('This plan has never been run or tested.')}
  >
    <p>{t('{what}: {why}', { what: t('Guests'), why: plan.guests.map(guest => label(guest)).join(', ') })}</p>
    {#each problemsOf(plan) as problem (problem)}<p><Status sign={{ shape: 'warn', tone: 'warn', word: problem }} /></p>{/each}
    {#if plan.running}<p role="status">{t('{what}: {why}', { what: kindOf(plan.running), why: t('in progress') })}</p>{/if}
  </TableSection>
{/each}
{#if plans.data?.length === 0}
  <p class="empty">{t('No recovery plans. A plan starts replicated guests in the other cluster, in order, and can be rehearsed.')}</p>
{/if}
{#if mayEdit() && targets.length}
  <div><button class="button is-main" onclick={() => addPlan(targets)}>{t('Add a recovery plan')}</button></div>
{/if}
