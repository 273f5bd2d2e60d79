<script lang="ts">
  // A datastore's encryption key.
  import type { KeyStatus } from '../../api/answers';
  import { live, lookAgain } from '../../api/live.svelte';
  import { call, isRoot } from '../../api/session.svelte';
  import Result from '../../backup/Result.svelte';
  import type { Outcome } from '../../backup/results';
  import { confirm, openLazily } from '../../frame/dialogs.svelte';
  import Awaited from '../../ui/Awaited.svelte';
  import Section from '../../ui/Section.svelte';
  import { moment } from '../../ui/units';
  import { t } from '../../ui/words';

  const { storage }: { storage: string } = $props();

  const STATES: Record<KeyStatus['state'], Outcome> = {
    none: { shape: 'dot', tone: 'off', word: t('not encrypted') },
    unexported: { shape: 'warn', tone: 'warn', word: t('backups are refused until the key is exported') },
    ready: { shape: 'ok', tone: 'ok', word: t('new backups are encrypted') },
    missing: { shape: 'warn', tone: 'bad', word: t('the key is missing: import it') },
    damaged: { shape: 'warn', tone: 'bad', word: t('the key is damaged: import it') },
  };

  const key = live<KeyStatus>(() => `/storage/${encodeURIComponent(storage)}/quorate/key`, 30);
  const present = $derived(key.data?.state === 'ready' || key.data?.state === 'unexported');

  const create = () =>
    confirm({
      title: t('Create a key for {storage}', { storage }),
      text: t('New backups are encrypted, and are refused until you export the key. The datastore must not have any backups yet.'),
      action: t('Create'),
      async run() {
        await call('POST', `/storage/${encodeURIComponent(storage)}/quorate/key`);
        lookAgain(/storage|health/);
      },
    });

  const save = () => openLazily(() => import('./ExportKey.svelte'), { storage });
  const load = () => openLazily(() => import('./ImportKey.svelte'), { storage, replaces: key.data?.state !== 'none' });
</script>

<Section title={t('Encryption')}>
  <Awaited of={key} rows={2} />
  {#if key.data}
    <dl class="props">
      <div>
        <dt>{t('Status')}</dt>
        <dd><Result outcome={STATES[key.data.state]} /></dd>
      </div>
      {#if key.data.fingerprint}<div>
          <dt>{t('Fingerprint')}</dt>
          <dd class="written">{key.data.fingerprint}</dd>
        </div>{/if}
      {#if key.data.exported}<div>
          <dt>{t('Exported')}</dt>
          <dd>{moment(key.data.exported)}</dd>
        </div>{/if}
    </dl>
    <p class="buttons">
      {#if isRoot()}
        {#if key.data.state === 'none'}<button class="button" onclick={create}>{t('Create a key…')}</button>{/if}
        {#if present}<button class={['button', { 'is-main': key.data.state === 'unexported' }]} onclick={save}>
            {t('Export the key…')}
          </button>{/if}
        <button class="button" onclick={load}>{t('Import a key…')}</button>
      {:else}
        <span class="dim">{t('Only root@pam manages keys.')}</span>
      {/if}
    </p>
  {/if}
</Section>

<style>
  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-2);
    padding-block: var(--s-3);
  }
</style>
