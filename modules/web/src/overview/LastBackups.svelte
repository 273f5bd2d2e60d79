<script lang="ts">
  // The last recorded backups.
  import type { BackupGuestResult, BackupResultsAnswer } from '../api/answers';
  import { live } from '../api/live.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Section from '../ui/Section.svelte';
  import { moment } from '../ui/units';
  import { n, t } from '../ui/words';

  const results = live<BackupResultsAnswer>(() => '/cluster/quorate/backups', 30);
  const guests = $derived(results.data?.guests ?? []);
  const newest = $derived(Math.max(0, ...guests.map(guest => guest.success ?? 0)));
  const count = (matches: (guest: BackupGuestResult) => unknown) => n(guests.filter(matches).length, '{n}\u00a0guest', '{n}\u00a0guests');
</script>

{#snippet jobs()}<a href="#/backup">{t('Backup jobs')}</a>{/snippet}

{#if !results.data || guests.length}
  <Section title={t('Backups')} end={jobs}>
    <Awaited of={results} rows={1} />
    {#if results.data}
      <dl class="facts">
        <div>
          <dt>{t('Newest backup')}</dt>
          <dd>{newest ? moment(newest) : t('none recorded')}</dd>
        </div>
        <div>
          <dt>{t('Last backup failed')}</dt>
          <dd>{count(guest => guest.failure)}</dd>
        </div>
        <div>
          <dt>{t('No backup recorded')}</dt>
          <dd>{count(guest => !guest.success)}</dd>
        </div>
        <div>
          <dt>{t('Not in any backup job')}</dt>
          <dd>{count(guest => !guest.jobs.length)}</dd>
        </div>
      </dl>
    {/if}
  </Section>
{/if}
