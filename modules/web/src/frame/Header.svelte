<script lang="ts">
  // The bar above all pages: the cluster, what needs attention, new guests, and the user's menu.
  import { mayChangeOwnPassword } from '../access/rights';
  import type { Answer } from '../api/live.svelte';
  import { may, signOut, type Session } from '../api/session.svelte';
  import type { Resource } from '../guests/guests';
  import { health } from '../overview/health.svelte';
  import type { Choice } from '../ui/choice';
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';
  import { n, t } from '../ui/words';
  import { cluster } from './clusterState.svelte';
  import { open, openLazily } from './dialogs.svelte';
  import Keys from './Keys.svelte';
  import { manualOf } from './manual';
  import { place } from './place.svelte';

  /** `browsing` = on a phone, the tree is shown over the page. */
  let { session, resources, browsing = $bindable() }: { session: Session; resources: Answer<Resource[]>; browsing: boolean } = $props();

  const checks = health();
  const count = $derived(cluster().connected ? checks.count : undefined);
  const attention = $derived(count ? n(count, '{n} needs attention', '{n} need attention') : '');

  const manual = $derived(manualOf(place(), resources.data));
  const userid = $derived(session.user);
  const choices = $derived<Choice[]>([
    ...(mayChangeOwnPassword()
      ? [{ label: t('Password…'), run: () => openLazily(() => import('../access/Password.svelte'), { userid }) }]
      : []),
    { label: t('Two-factor authentication…'), run: () => openLazily(() => import('../access/SecondFactors.svelte'), { userid }) },
    { label: t('API tokens'), run: () => (location.hash = '#/access/tokens') },
    { label: t('Preferences…'), hint: t('language, theme, density'), run: () => openLazily(() => import('./Preferences.svelte'), {}) },
    { label: t('Keyboard shortcuts'), run: () => open(Keys, {}) },
    { label: t('Help'), run: () => openLazily(() => import('./Help.svelte'), { manual }) },
    { label: t('Sign out'), run: signOut },
  ]);
</script>

<header class="top">
  <button class="button is-bare browse" aria-label={t('Resource tree')} aria-expanded={browsing} onclick={() => (browsing = !browsing)}>
    <Icon shape={browsing ? 'close' : 'menu'} />
  </button>
  <a class="brand not-phone" href="#/"><img src="/console/mark.svg" width="24" height="24" alt="" /> Quorate</a>
  <span class="name-of-cluster cut" title={session.cluster}>{session.cluster}</span>
  {#if count}
    <a class="attention {checks.report?.status === 'critical' ? 'bad' : 'warn'}" href="#/health" aria-label={attention}>
      <Icon shape="warn" /> <span class="not-phone">{attention}</span><span class="brief">{count}</span>
    </a>
  {/if}
  <span class="room"></span>
  {#if may('VM.Allocate')}
    <button
      class="button"
      aria-label={t('Create VM')}
      disabled={!resources.data}
      onclick={() => openLazily(() => import('../guests/CreateGuest.svelte'), { resources })}
    >
      <Icon shape="add" /><span class="not-phone">{t('Create VM')}</span><span class="brief">VM</span>
    </button>
    <button
      class="button"
      aria-label={t('Create CT')}
      disabled={!resources.data}
      onclick={() => openLazily(() => import('../containers/CreateContainer.svelte'), { resources })}
    >
      <Icon shape="add" /><span class="not-phone">{t('Create CT')}</span><span class="brief">CT</span>
    </button>
  {/if}
  <a class="button is-bare not-phone" href={manual} target="_blank" rel="noreferrer" aria-label={t('Manual')} title={t('Manual')}>
    <Icon shape="book" />
  </a>
  <span class="user"><Menu label={userid} icon="user" {choices} /></span>
</header>

<style>
  .top {
    grid-area: top;
    display: flex;
    align-items: center;
    gap: var(--s-3);
    min-inline-size: 0;
    padding-inline: var(--s-3);
    --surface: var(--bar);
    color-scheme: dark;
    background: var(--bar);
    color: var(--text);
    border-block-end: 1px solid var(--line);
  }
  .brand {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    color: var(--text);
    font-size: var(--t-l);
    font-weight: 600;
    text-decoration: none;
  }
  .name-of-cluster {
    padding-inline-start: var(--s-3);
    border-inline-start: 1px solid var(--line);
    color: var(--text-2);
  }
  .attention {
    white-space: nowrap;
  }
  .room {
    flex: 1;
  }
  .browse,
  .brief {
    display: none;
  }
  .user > :global(.button) {
    border-color: transparent;
  }

  @media (max-width: 719px) {
    .top {
      gap: var(--s-2);
      padding-inline: var(--s-1);
    }
    .browse,
    .brief {
      display: inline-flex;
      flex: none;
    }
    .name-of-cluster {
      padding: 0;
      border: 0;
    }
  }
</style>
