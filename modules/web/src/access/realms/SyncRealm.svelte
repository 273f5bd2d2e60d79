<script lang="ts">
  // Syncs a realm's users and groups, after a preview if the user wants one.
  import { call } from '../../api/session.svelte';
  import { ended } from '../../guests/operations';
  import { TaskLog } from '../../tasks/log';
  import Confirm from '../../ui/Confirm.svelte';
  import Icon from '../../ui/Icon.svelte';
  import { t } from '../../ui/words';
  import { saved } from '../access';
  import { syncOf, syncValues, type Settings } from './realms';
  import SyncFields from './SyncFields.svelte';

  const { realm, stored, job, close }: { realm: string; stored: Settings; job?: Settings; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  let sync = $state(syncOf(stored, job));
  let busy = $state(false);
  /** It is shown only while the form has the options that it was made with. */
  let preview = $state.raw<{ options: string; log?: string; error?: string }>();

  const options = $derived(JSON.stringify(syncValues(sync)));

  const start = (extra: Record<string, string> = {}) =>
    call<string>('POST', `/access/domains/${encodeURIComponent(realm)}/sync`, { ...syncValues(sync), ...extra });

  async function dryRun(): Promise<string> {
    const upid = await start({ 'dry-run': '1' });
    await ended(upid);
    const log = new TaskLog(upid);
    const lines: string[] = [];
    for (let more = true; more;) {
      const part = await log.next();
      lines.push(...part.lines.map(line => line.t));
      more = part.more;
    }
    return lines.join('\n');
  }

  async function look() {
    if (!busy) {
      busy = true;
      preview = {
        options,
        ...(await dryRun().then(
          log => ({ log }),
          (error: Error) => ({ error: error.message }),
        )),
      };
      busy = false;
    }
  }
</script>

<Confirm
  title={t('Sync the realm {realm}', { realm })}
  text={t('Users and groups are created and updated from the directory. What the sync removes cannot be restored.')}
  action={t('Sync')}
  lasting
  run={() => saved(start().then(ended))}
  {close}
>
  <SyncFields bind:sync />
  <p>
    <button type="button" class="button" aria-busy={busy} onclick={look}>
      {#if busy}<Icon shape="busy" />{/if}{t('Preview')}
    </button> <span class="dim">{t('Shows the changes without making them.')}</span>
  </p>
  <div role="status">
    {#if preview?.options === options && preview.error}
      <p class="failure"><Icon shape="warn" tone="bad" /><span>{preview.error}</span></p>
    {:else if preview?.options === options}
      <pre class="log">{preview.log}</pre>
    {/if}
  </div>
</Confirm>

<style>
  .log {
    block-size: auto;
    min-block-size: 0;
  }
</style>
