// What can be done with a backup job.
import { flag } from '../api/edit';
import { lookAgain } from '../api/live.svelte';
import { call, may, mayOn } from '../api/session.svelte';
import { confirm, openLazily } from '../frame/dialogs.svelte';
import { attempt } from '../frame/messages.svelte';
import type { Resource } from '../guests/guests';
import type { Choice } from '../ui/choice';
import { t } from '../ui/words';
import { isEnabled, nameOf, type Job } from './jobs';

/** Without a job, one is added. */
export const editJob = (resources: Resource[], job?: Job) => openLazily(() => import('./EditJob.svelte'), { resources, job });

async function setEnabled(job: Job, enabled: boolean) {
  await call('PUT', `/cluster/backup/${encodeURIComponent(job.id)}`, { enabled: flag(enabled) });
  lookAgain(/backup|health/);
}

const enable = (job: Job) => attempt(t('Could not change the job {job}', { job: job.id }), () => setEnabled(job, true));

const disable = (job: Job) =>
  confirm({
    title: t('Disable the backup job {job}', { job: nameOf(job) }),
    text: t('Its guests are not backed up on this schedule until you enable it again. Existing backups are kept.'),
    action: t('Disable'),
    run: () => setEnabled(job, false),
  });

const remove = (job: Job) =>
  confirm({
    title: t('Remove the backup job {job}', { job: nameOf(job) }),
    text: t('Its guests are no longer backed up on this schedule. Existing backups are kept.'),
    action: t('Remove'),
    async run() {
      await call('DELETE', `/cluster/backup/${encodeURIComponent(job.id)}`);
      lookAgain(/backup|health/);
    },
  });

export const jobActions = (resources: Resource[], job: Job): Choice[] => [
  ...(may('VM.Backup') ? [{ label: t('Run now…'), run: () => openLazily(() => import('./RunJob.svelte'), { resources, job }) }] : []),
  { label: t('Included disks'), run: () => openLazily(() => import('./Included.svelte'), { job }) },
  ...(mayOn('/', 'Sys.Modify')
    ? [
        { label: t('Edit…'), run: () => editJob(resources, job) },
        isEnabled(job) ? { label: t('Disable…'), run: () => disable(job) } : { label: t('Enable'), run: () => enable(job) },
        { label: t('Remove…'), danger: true, run: () => remove(job) },
      ]
    : []),
];
