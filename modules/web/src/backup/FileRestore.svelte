<script lang="ts">
  // Browses the files in a backup, and downloads them.
  import { untrack } from 'svelte';
  import type { FileRow } from '../api/answers';
  import { call } from '../api/session.svelte';
  import { storagePath, type Stored } from '../storage/volumes';
  import Check from '../ui/Check.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Icon from '../ui/Icon.svelte';
  import { size } from '../ui/units';
  import { capital, language, t } from '../ui/words';
  import { typeOf } from './backups';

  const { backup, name, close }: { backup: Stored; name: string; close: () => void } = $props();

  const ROWS_SHOWN = 500;
  const DOWNLOADABLE = ['f', 'h', 'd'];

  /** With the year, since files can be old. */
  const dates = new Intl.DateTimeFormat(language(), { dateStyle: 'medium', timeStyle: 'short', hourCycle: 'h23' });

  /** A guest can give its files times that no date has. */
  const changed = ({ mtime }: FileRow) => (mtime && new Date(mtime * 1000).getTime() ? dates.format(mtime * 1000) : '');

  /** From the top to the open directory. Replacing it lists that directory again. */
  let trail = $state.raw([{ filepath: '/', text: t('Backup') }]);
  let rows = $state.raw<FileRow[]>();
  let trouble = $state('');
  let wanted = $state('');
  let tar = $state(false);
  let path = $state<HTMLElement>();

  async function list(filepath: string, abandoned: AbortSignal) {
    try {
      const listed = await call<FileRow[]>(
        'GET',
        `${storagePath(backup)}/file-restore/list`,
        { volume: backup.volid, filepath },
        abandoned,
      );
      if (!abandoned.aborted) {
        rows = listed.toSorted((a, b) => Number(a.leaf) - Number(b.leaf) || a.text.localeCompare(b.text));
      }
    } catch (error) {
      trouble = abandoned.aborted ? trouble : capital((error as Error).message);
    }
  }

  $effect(() => {
    const { filepath } = trail[trail.length - 1];
    const request = new AbortController();
    void untrack(() => list(filepath, request.signal));
    return () => request.abort();
  });

  function open(next: typeof trail) {
    [trail, rows, trouble, wanted] = [next, undefined, '', ''];
    path?.focus(); // the clicked button disappears
  }

  const found = $derived(rows?.filter(row => row.text.toLowerCase().includes(wanted.trim().toLowerCase())) ?? []);

  /** The browser streams it to disk, with the ticket in its cookie. */
  const address = ({ filepath, type }: FileRow) =>
    `/api2/json${storagePath(backup)}/file-restore/download?${new URLSearchParams({ volume: backup.volid, filepath, ...(tar && type === 'd' && { tar: '1' }) })}`;
</script>

<Dialog title={t('Files in the backup {name}', { name })} wide {close}>
  <nav aria-label={t('Path')} tabindex="-1" bind:this={path}>
    {#each trail as step, index (index)}
      {#if index < trail.length - 1}
        <button type="button" class="link" onclick={() => open(trail.slice(0, index + 1))}><bdi>{step.text}</bdi></button><span class="dim">
          /
        </span>
      {:else}<strong aria-current="location"><bdi>{step.text}</bdi></strong>{/if}
    {/each}
  </nav>
  {#if trouble}
    <p class="failure" role="status">
      <Icon shape="warn" tone="warn" /><span>
        {trouble} <button type="button" class="link" onclick={() => open([...trail])}>{t('Try again')}</button>
      </span>
    </p>
  {:else if !rows}
    <p role="status">
      <Icon shape="busy" />
      {typeOf(backup) === 'qemu' ? t('Reading the backup. Opening a VM’s disks can take a few minutes.') : t('Reading the backup.')}
    </p>
  {:else if rows.length === 0}
    <p class="empty">{t('This directory is empty.')}</p>
  {:else}
    <input
      class="input"
      type="search"
      aria-label={t('Filter')}
      placeholder={t('Filter')}
      bind:value={wanted}
      onkeydown={event => event.key === 'Enter' && event.preventDefault()}
    />
    <ul>
      {#each found.slice(0, ROWS_SHOWN) as row (row.filepath)}
        <li>
          <span class="name">
            {#if row.leaf}<bdi>{row.text}</bdi>{:else}<button type="button" class="link" onclick={() => open([...trail, row])}>
                <bdi>{row.text}</bdi>/
              </button>{/if}
          </span>
          <span class="dim num">{row.type === 'l' ? t('link') : row.type === 'd' || row.size === undefined ? '' : size(row.size)}</span>
          <span class="dim time">{changed(row)}</span>
          {#if DOWNLOADABLE.includes(row.type)}<a href={address(row)} download aria-label={t('Download {name}', { name: row.text })}>
              {t('Download')}
            </a>{/if}
        </li>
      {/each}
    </ul>
    {#if found.length > ROWS_SHOWN}<p class="dim">{t('Only the first {n} entries are shown: use the filter.', { n: ROWS_SHOWN })}</p>{/if}
    {#if found.length === 0}<p class="empty">{t('Nothing matches the filter.')}</p>{/if}
    {#if found.some(row => row.type === 'd')}<Check
        name="tar"
        label={t('Download directories as tar instead of ZIP')}
        hint={t('A tar archive keeps owners and permissions.')}
        bind:checked={tar}
      />{/if}
  {/if}
</Dialog>

<style>
  nav {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: var(--s-1);
    overflow-wrap: anywhere;
    outline: none;
  }
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr) 5.5em 11em 6em;
    align-items: baseline;
    gap: var(--s-2);
    padding-block: var(--s-1);
    text-align: end;
  }
  li + li {
    border-block-start: 1px solid var(--line);
  }
  .name,
  .name button {
    overflow-wrap: anywhere;
    text-align: start;
  }
  @media (max-width: 719px) {
    li {
      grid-template-columns: minmax(0, 1fr) auto 6em;
    }
    .time {
      display: none;
    }
  }
</style>
