<script lang="ts">
  // The state of a response: loading, failed, or stale. A stale one dims the section or element that this stands in.
  import type { Answer } from '../api/live.svelte';
  import { ApiError } from '../api/request';
  import { ticking } from './clock';
  import Icon from './Icon.svelte';
  import { duration } from './units';
  import { capital, t } from './words';

  const { of, rows = 3 }: { of: Answer<unknown>; rows?: number } = $props();

  const FORBIDDEN = 403;

  const why = $derived(of.error ? capital(of.error.message) : '');
  const mayRetry = $derived(of.retry && !(of.error instanceof ApiError && of.error.status === FORBIDDEN));
</script>

{#snippet retry()}{#if mayRetry}<button type="button" class="link" onclick={() => of.retry?.()}>{t('Try again')}</button>{/if}{/snippet}

{#if of.data !== undefined}
  {#if of.error || (of.stale && !of.refreshing)}
    <p class="stale-note">
      <Icon shape="warn" tone="warn" />
      {t('These values are {age} old.', { age: duration((ticking() - of.at) / 1000) })}
      <span role="status">{why || t('The node is slow to respond.')}</span>
      {#if why}{@render retry()}{/if}
    </p>
  {/if}
{:else if of.error}
  <p class="failure" role="status"><Icon shape="warn" tone="warn" /><span><span>{why}</span> {@render retry()}</span></p>
{:else}
  <div class="awaited" role="status" aria-label={t('loading')}>
    {#each { length: rows }, index (index)}<span class="skeleton"></span>{/each}
  </div>
{/if}
