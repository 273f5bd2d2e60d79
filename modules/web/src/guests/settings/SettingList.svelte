<script lang="ts">
  // A guest's settings, each with its running value, its pending value and its actions.
  import type { Snippet } from 'svelte';
  import { live } from '../../api/live.svelte';
  import { call } from '../../api/session.svelte';
  import { confirm } from '../../frame/dialogs.svelte';
  import Awaited from '../../ui/Awaited.svelte';
  import Icon from '../../ui/Icon.svelte';
  import Menu from '../../ui/Menu.svelte';
  import Section from '../../ui/Section.svelte';
  import { t } from '../../ui/words';
  import { refresh } from '../change/change';
  import DeviceIcon from '../DeviceIcon.svelte';
  import { label, lockName, pathOf, type Guest } from '../guests';
  import type { Config } from '../hardware';
  import { edit, mayChange } from './editing';
  import { configsIn, rowsOf, type Kind, type PendingRow, type Row } from './kinds';

  interface Properties {
    guest: Guest;
    title: string;
    kinds: Kind[] | ((config: Config) => Kind[]);
    /** Beside the heading, unless the guest is locked. */
    end?: Snippet<[Config]>;
    /** Above the list. */
    children?: Snippet<[Config]>;
  }

  const { guest, title, kinds, end, children }: Properties = $props();

  const answer = live<PendingRow[]>(() => `${pathOf(guest)}/pending`, 10);
  const configs = $derived(answer.data && configsIn(answer.data));
  const config = $derived(configs?.next ?? {});
  const rows = $derived(configs ? rowsOf(Array.isArray(kinds) ? kinds : kinds(config), configs) : []);

  const revert = (row: Row) =>
    confirm({
      title: t('{action}: {part} of {guest}', { action: t('Revert'), part: row.label, guest: label(guest) }),
      text: t('The pending change is discarded. The running value stays.'),
      action: t('Revert'),
      run: () => call('PUT', `${pathOf(guest)}/config`, { revert: row.pending.join(','), digest: String(config.digest) }).then(refresh),
    });
</script>

{#snippet heading()}{#if configs && !config.lock}{@render end?.(config)}{/if}{/snippet}

<Section {title} end={heading}>
  <Awaited of={answer} rows={8} />
  {#if configs}
    {#if config.lock}<p class="note">
        <Icon shape="warn" tone="warn" />
        {t('The guest is locked ({lock}), so its settings cannot be changed now.', { lock: lockName(String(config.lock)) })}
      </p>{/if}
    {@render children?.(config)}
    <dl class="props settings">
      {#each rows as row (row.key)}
        {const subject = $derived({ guest, config, key: row.key, label: row.label })}
        {const allowed = $derived(!config.lock && mayChange(guest, row.kind, `${configs.running[row.key] ?? ''},${config[row.key] ?? ''}`))}
        {const changeable = $derived(allowed && row.next !== undefined)}
        {const choices = $derived(changeable ? (row.kind.actions?.(subject) ?? []) : [])}
        <div>
          <dt><DeviceIcon key={row.key} {config} />{row.label}</dt>
          <dd>
            {#if row.text !== undefined}<p>{row.text}</p>{/if}
            {#if row.pending.length}
              <p>
                <span class="badge is-warn">{t('Pending')}</span>
                {row.next ?? t('to be removed')}
                {#if allowed}<button class="link" aria-label="{t('Revert')}: {row.label}" onclick={() => revert(row)}>
                    {t('Revert')}
                  </button>{/if}
              </p>
            {/if}
          </dd>
          <dd class="doing">
            {#if choices.length}<Menu quiet label={t('Actions')} about={row.label} {choices} />{/if}
            {#if changeable && (row.kind.editor || row.kind.inputs)}<button
                class="link"
                aria-label="{t('Edit')}: {row.label}"
                onclick={() => edit(row.kind, subject)}
              >
                {t('Edit')}
              </button>{/if}
          </dd>
        </div>
      {/each}
    </dl>
    {#if rows.some(row => row.pending.length)}<p class="note dim">{t('Pending changes are applied at the next start.')}</p>{/if}
  {/if}
</Section>

<style>
  .settings {
    grid-template-columns: minmax(160px, max-content) minmax(0, 1fr) max-content;
  }
  .settings > div:hover {
    background: color-mix(in srgb, var(--ground) 60%, transparent);
  }
  dd p + p {
    margin-block-start: var(--s-1);
  }
  .doing {
    display: flex;
    gap: var(--s-4);
    justify-content: end;
    align-items: start;
  }
  .note {
    padding-block: var(--s-2);
  }

  @container page (max-width: 600px) {
    .settings {
      grid-template-columns: minmax(0, 1fr) max-content;
    }
    dt {
      grid-column: 1;
    }
    dd {
      grid-area: 2 / 1 / auto / -1;
    }
    .doing {
      grid-area: 1 / 2;
    }
  }
</style>
