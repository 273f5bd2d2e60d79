<script lang="ts">
  // A guest's recovery statement.
  import type { GuestProtection, LossStatement } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { mayOn } from '../api/session.svelte';
  import type { Guest } from '../guests/guests';
  import type { Column } from '../ui/columns';
  import { say } from '../ui/messages';
  import TableSection from '../ui/TableSection.svelte';
  import { capital, t } from '../ui/words';
  import { dataLossOf, downtimeOf, editTargets, lossOf, proofOf, targetOf } from './protection';

  const { guest }: { guest: Guest } = $props();

  const statements = live<GuestProtection[]>(() => `/cluster/protection?vmid=${guest.vmid}`, 30);
  const own = $derived(statements.data?.[0]);

  const columns: Column<LossStatement>[] = [
    { id: 'loss', label: t('Event'), text: row => lossOf(row.loss) },
    { id: 'how', label: t('Recovery'), text: row => capital(say(row.cost, 'how')) },
    { id: 'downtime', label: t('Downtime'), text: row => downtimeOf(row.cost) },
    { id: 'lost', label: t('Lost writes'), text: row => dataLossOf(row.cost) },
    { id: 'shown', label: t('Last shown'), text: row => proofOf(row.cost.shown) },
    { id: 'target', label: t('Recovery target'), text: targetOf },
  ];
</script>

{#snippet how(row: LossStatement)}<span class="written">{capital(say(row.cost, 'how'))}</span>{/snippet}
{#snippet shown(row: LossStatement)}<span class="written">{proofOf(row.cost.shown)}</span>{/snippet}
{#snippet target(row: LossStatement)}<span class="written">{targetOf(row)}</span>{/snippet}

<TableSection
  name="guest-protection"
  title={t('What a failure would cost')}
  of={statements}
  rows={own?.losses}
  key={row => row.loss}
  {columns}
  cells={{ how, shown, target }}
  fixedOrder
  buttons={own && mayOn('/', 'Sys.Modify') ? [{ label: t('Set targets…'), run: () => editTargets(own) }] : []}
  empty={t('Templates, and guests that another cluster owns, have no recovery statement.')}
/>
