<script lang="ts">
  // What a failure would cost each guest.
  import type { GuestProtection } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { mayOn } from '../api/session.svelte';
  import Verdict from '../backup/Verdict.svelte';
  import { label } from '../guests/guests';
  import Status from '../remote/Status.svelte';
  import type { Column } from '../ui/columns';
  import TableSection from '../ui/TableSection.svelte';
  import { t } from '../ui/words';
  import { editTargets, LOSSES, lossOf, signOf } from './protection';

  const guests = live<GuestProtection[]>(() => '/cluster/protection', 30);
  const mayChange = $derived(mayOn('/', 'Sys.Modify'));

  const columns: Column<GuestProtection>[] = [
    { id: 'guest', label: t('Guest'), text: row => label(row) },
    ...LOSSES.map((loss, index) => ({ id: loss, label: lossOf(loss), text: (row: GuestProtection) => signOf(row.losses[index]).word })),
  ];
</script>

{#snippet guest(row: GuestProtection)}<a class="name" href="#/guest/{row.vmid}/protection">{label(row)}</a>{/snippet}
{#snippet host(row: GuestProtection)}<Status sign={signOf(row.losses[0])} />{/snippet}
{#snippet site(row: GuestProtection)}<Status sign={signOf(row.losses[1])} />{/snippet}
{#snippet deletion(row: GuestProtection)}<Status sign={signOf(row.losses[2])} />{/snippet}

<Verdict check="protection" title={t('Recovery')}>
  {#if mayChange}<button class="button" onclick={() => editTargets()}>{t('Set targets for a pool…')}</button>{/if}
</Verdict>
<TableSection
  name="protection"
  title={t('What a failure would cost')}
  of={guests}
  rows={guests.data}
  key={row => String(row.vmid)}
  {columns}
  cells={{ guest, host, site, deletion }}
  actions={row => (mayChange ? [{ label: t('Set targets…'), run: () => editTargets(row) }] : [])}
  empty={t('Templates, and guests that another cluster owns, have no recovery statement.')}
/>
