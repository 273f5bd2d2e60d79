<script lang="ts">
  // A guest's backups on all storages. Those on local storages stay on the node that made them.
  import { live, liveEach, type Answer } from '../api/live.svelte';
  import { mayOn } from '../api/session.svelte';
  import { openLazily } from '../frame/dialogs.svelte';
  import type { Guest, Resource } from '../guests/guests';
  import type { Volume } from '../guests/storages';
  import { watchReadOnly } from '../storage/datastore/readOnly';
  import { entriesOf, contentOf, worstOf, type Definition } from '../storage/definitions';
  import { inDatastore, storagePath, type Location } from '../storage/volumes';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';
  import BackupTable from './BackupTable.svelte';
  import { isEnabled, nameOf, type Job } from './jobs';
  import Result from './Result.svelte';
  import { guestOutcome, type Results } from './results';

  const { guest, resources }: { guest: Guest; resources: Answer<Resource[]> } = $props();

  const mayUse = (storage: string, privilege: string) => mayOn(`/storage/${storage}`, privilege);
  /** A storage that is only audited lists no backups. */
  const mayList = (storage: string) => mayUse(storage, 'Datastore.AllocateSpace') || mayUse(storage, 'Datastore.Allocate');

  const definitions = live<Definition[]>(() => '/storage', 30);
  const storages = $derived(
    entriesOf(definitions.data ?? [], resources.data ?? []).filter(
      ({ name, definition }) => contentOf(definition).includes('backup') && !definition.disable && mayList(name),
    ),
  );

  const places = $derived(
    storages.flatMap(({ name, definition, states }): Location[] => {
      const active = states.filter(state => state.active).sort((a, b) => Number(b.node === guest.node) - Number(a.node === guest.node));
      return active
        .slice(0, definition.shared ? 1 : undefined)
        .map(({ node }) => ({ storage: name, node, shared: Boolean(definition.shared) }));
    }),
  );
  const lists = liveEach<Volume[]>(() => places.map(place => `${storagePath(place)}/content?content=backup&vmid=${guest.vmid}`), 10);
  const listed = $derived(lists.answers.flatMap((answer, index) => (answer.data ?? []).map(volume => ({ ...volume, ...places[index] }))));
  const nodes = $derived([...new Set(listed.filter(inDatastore).map(backup => backup.node))]);
  const isReadOnly = watchReadOnly(() => nodes);
  const backups = $derived(listed.map(backup => ({ ...backup, readOnly: isReadOnly(backup.storage, backup.node) })));
  const pending = $derived(lists.answers.find(answer => !answer.data && !answer.error));

  /** Where further backups may be. */
  const unread = $derived([
    ...storages
      .filter(({ definition, states }) => (definition.shared ? !states.some(state => state.active) : states.some(state => !state.active)))
      .map(entry => ({ storage: entry.name, why: worstOf(entry).text })),
    ...lists.answers.flatMap(({ error }, index) =>
      error ? [{ storage: places[index].storage, why: t('{what}: {why}', { what: places[index].node, why: error.message }) }] : [],
    ),
  ]);

  const audits = $derived(mayOn('/', 'Sys.Audit'));
  const results = live<Results>(() => (audits ? '/cluster/quorate/backups' : ''), 10);
  const jobs = live<Job[]>(() => (audits ? '/cluster/backup' : ''), 30);
  const result = $derived(results.data?.guests.find(each => each.vmid === guest.vmid));
  const own = $derived(jobs.data?.filter(job => isEnabled(job) && result?.jobs.includes(job.id)));

  const mayBackUp = $derived(mayOn(`/vms/${guest.vmid}`, 'VM.Backup'));
  const prunable = $derived(places.filter(({ storage, node }, index) => lists.answers[index]?.data?.length && !isReadOnly(storage, node)));
</script>

{#snippet end()}
  {#if prunable.length}<button class="button" onclick={() => openLazily(() => import('./Prune.svelte'), { places: prunable, guest })}>
      {t('Prune…')}
    </button>{/if}
  {#if mayBackUp && guest.status !== 'unknown'}<button
      class="button is-main"
      onclick={() => openLazily(() => import('./BackUp.svelte'), { guests: [guest] })}
    >
      {t('Back up now…')}
    </button>{/if}
{/snippet}

{#if audits}
  <div class={{ panel: result && own }}>
    <Awaited of={results.data ? jobs : results} rows={2} />
    {#if result && own}
      <dl class="props">
        <div>
          <dt>{t('Last result')}</dt>
          <dd><Result outcome={guestOutcome(result)} /></dd>
        </div>
        {#if result.success}<div>
            <dt>{t('Last backup')}</dt>
            <dd>{moment(result.success)}</dd>
          </div>{/if}
        <div>
          <dt>{t('Backup jobs')}</dt>
          <dd>
            {#each own as job (job.id)}
              <p>
                <a class="job" href="#/backup">{nameOf(job)}</a>{#if job['next-run']}&ensp;<span class="dim">
                    {t('next: {time}', { time: moment(job['next-run']) })}
                  </span>{/if}
              </p>
            {:else}
              <a href="#/backup">{t('not in any backup job')}</a>
            {/each}
          </dd>
        </div>
      </dl>
    {/if}
  </div>
{/if}
<Section title={t('Backups')} {end}>
  <Awaited of={definitions} />
  {#each unread as { storage, why }, index (index)}
    <p class="failure" role="status">
      <Icon shape="warn" tone="warn" /><span>{t('Backups on {storage} may be missing from this list ({why}).', { storage, why })}</span>
    </p>
  {/each}
  {#if backups.length}<BackupTable {backups} {resources} ofGuest />{/if}
  {#if pending}
    <Awaited of={pending} rows={2} />
  {:else if definitions.data && backups.length === 0}
    <p class="empty">
      {storages.length
        ? t('No backup of this guest was found on the storages that could be read.')
        : t('There is no backup storage that you have permission to view.')}
    </p>
  {/if}
</Section>

<style>
  .job {
    text-decoration: underline;
  }
</style>
