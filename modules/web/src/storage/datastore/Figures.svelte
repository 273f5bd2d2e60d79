<script lang="ts">
  // What a datastore's jobs have counted.
  import type { DatastoreStatus } from '../../api/answers';
  import type { Answer } from '../../api/live.svelte';
  import Awaited from '../../ui/Awaited.svelte';
  import Section from '../../ui/Section.svelte';
  import { moment, size } from '../../ui/units';
  import { t } from '../../ui/words';

  const { status }: { status: Answer<DatastoreStatus> } = $props();

  const facts = ({ backups, damaged, unverified, usage, deduplication, 'sync-to': target }: DatastoreStatus) =>
    [
      [t('Backups'), backups ?? t('unknown')],
      [t('Damaged'), damaged],
      [t('Not verified yet'), unverified],
      [t('Data'), usage && t('{logical} stored as {stored}', { logical: size(usage.logical), stored: size(usage.stored) })],
      [t('Deduplication'), deduplication && t('{n} to 1, including compression', { n: Math.round(deduplication * 10) / 10 })],
      [t('Measured'), usage && moment(usage.time)],
      [t('Sync target'), target],
    ].filter(([, value]) => value !== undefined);
</script>

<Section title={t('Content')}>
  <Awaited of={status} />
  {#if status.data}
    <dl class="props">
      {#each facts(status.data) as [label, value] (label)}<div>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>{/each}
    </dl>
  {/if}
</Section>
