<script lang="ts">
  import type { RealmSyncJob } from '../../api/answers';
  import { live } from '../../api/live.svelte';
  import { call, mayOn } from '../../api/session.svelte';
  import { confirm, open } from '../../frame/dialogs.svelte';
  import { attempt } from '../../frame/messages.svelte';
  import type { Choice } from '../../ui/choice';
  import type { Column } from '../../ui/columns';
  import { moment } from '../../ui/units';
  import TableSection from '../../ui/TableSection.svelte';
  import { t, yesNo } from '../../ui/words';
  import { REFRESH_SECONDS, saved } from '../access';
  import { maySync } from '../rights';
  import EditSyncJob from './EditSyncJob.svelte';
  import type { Settings } from './realms';
  import { settingsOf } from './stored';
  import SyncRealm from './SyncRealm.svelte';

  /** `realms` are the directories. */
  const { realms }: { realms: string[] } = $props();

  const jobs = live<RealmSyncJob[]>(() => '/cluster/jobs/realm-sync', REFRESH_SECONDS);
  const own = $derived(realms.filter(maySync));

  const columns: Column<RealmSyncJob>[] = [
    { id: 'id', label: t('Job'), text: job => job.id },
    { id: 'realm', label: t('Realm'), text: job => job.realm },
    { id: 'enabled', label: t('Enabled'), text: job => yesNo(job.enabled) },
    { id: 'schedule', label: t('Schedule'), text: job => job.schedule },
    {
      id: 'next',
      label: t('Next run'),
      text: job => (job.enabled && job['next-run'] ? moment(job['next-run']) : ''),
      order: job => job['next-run'] ?? 0,
    },
    { id: 'comment', label: t('Comment'), text: job => job.comment ?? '' },
  ];

  const withSettings = ({ realm }: RealmSyncJob, show: (stored: Settings) => void) =>
    attempt(t('Could not read the realm {realm}', { realm }), () => settingsOf(realm).then(show));

  const remove = ({ id, realm }: RealmSyncJob) =>
    confirm({
      title: t('Remove the sync job {job}', { job: id }),
      text: t('The job no longer syncs the realm {realm}. Its users and groups are kept.', { realm }),
      action: t('Remove'),
      run: () => saved(call('DELETE', `/cluster/jobs/realm-sync/${encodeURIComponent(id)}`)),
    });

  const actions = (job: RealmSyncJob): Choice[] =>
    [
      own.includes(job.realm) && {
        label: t('Edit…'),
        run: () => withSettings(job, stored => open(EditSyncJob, { realms: own, job, stored })),
      },
      own.includes(job.realm) && {
        label: t('Run now…'),
        run: () => withSettings(job, stored => open(SyncRealm, { realm: job.realm, stored, job })),
      },
      mayOn('/', 'Sys.Modify') && { label: t('Remove…'), danger: true, run: () => remove(job) },
    ].filter(choice => choice !== false);
</script>

<TableSection
  name="realm-sync-jobs"
  title={t('Realm sync jobs')}
  of={jobs}
  rows={jobs.data}
  key={job => job.id}
  {columns}
  {actions}
  empty={t('No sync jobs. A job syncs the users and groups of an LDAP or Active Directory realm on a schedule.')}
  buttons={own.length > 0 ? [{ label: t('Add a sync job'), run: () => open(EditSyncJob, { realms: own }) }] : []}
/>
