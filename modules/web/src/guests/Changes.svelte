<script lang="ts">
  // A guest's configuration history, with undo.
  import { live } from '../api/live.svelte';
  import { may } from '../api/session.svelte';
  import { attempt } from '../frame/messages.svelte';
  import Section from '../ui/Section.svelte';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';
  import { label } from './actions';
  import { change } from './change/change';
  import { changed, inverse, type HistoryRow } from './changes';
  import type { Guest } from './guests';
  import { labelOf, type Config } from './hardware';

  const { guest, config }: { guest: Guest; config: Config } = $props();

  const SHOWN = 5;
  const ALL = 200;

  let limit = $state(SHOWN);

  const history = live<HistoryRow[]>(() => (may('Sys.Audit') ? `/nodes/${guest.node}/quorate/history?path=nodes/${guest.node}/qemu-server/${guest.vmid}.conf&limit=${limit}&diff=1` : ''), 15);
  const rows = $derived((history.data ?? []).map(row => ({ ...row, changes: changed(row.diff ?? '') })).filter(row => row.change === 'changed' && row.changes.length > 0));

  const undo = (wanted: Record<string, string>) => attempt(t('Could not undo the change to {guest}', { guest: label(guest) }), () => change(guest, config, wanted));
</script>

{#snippet older()}{#if limit === SHOWN && history.data?.length === SHOWN}<button class="link" onclick={() => (limit = ALL)}>{t('Show older changes')}</button>{/if}{/snippet}

{#if rows.length > 0 || history.data?.length === SHOWN}
  <Section title={t('Recent changes')} end={older}>
    {#if rows.length === 0}<p class="empty">{t('The recent changes did not affect any option.')}</p>{/if}
    <ul class="lines">
      {#each rows as row (row.number)}
        {@const back = inverse(row.changes, config)}
        <li class="rule">
          <span class="written">
            {#each row.changes as { key, before, after }, index (key)}{#if index}<br />{/if}{labelOf(key)}: {before === undefined ? after : t('{before} → {after}', { before, after: after ?? t('default') })}{/each}
          </span>
          <span class="dim nowrap">{row.user} <span class="num">{moment(row.time)}</span>&ensp;{#if back && may('VM.Config.Options')}<button class="link" onclick={() => undo(back)}>{t('Undo')}</button>{/if}</span>
        </li>
      {/each}
    </ul>
  </Section>
{/if}
