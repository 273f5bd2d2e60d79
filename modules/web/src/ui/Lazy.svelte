<script lang="ts" module>
  import type { Component } from 'svelte';

  /** `() => import('./Page.svelte')` */
  export type Loader<P extends object> = () => Promise<{ default: Component<P> }>;
</script>

<script lang="ts" generics="P extends object">
  // A component whose code is fetched when it is first shown.
  import { cluster } from '../frame/clusterState.svelte';
  import Icon from './Icon.svelte';
  import { t } from './words';

  const { load, properties }: { load: Loader<P>; properties: P } = $props();
</script>

{#await load()}
  <div class="awaited" role="status" aria-label={t('loading')}><span class="skeleton"></span></div>
{:then { default: Loaded }}
  <Loaded {...properties} />
{:catch}
  <p class="failure" role="status">
    <Icon shape="warn" tone="warn" />
    <span>
      {t('This page could not be loaded: the node is not responding, or it has been updated.')}
      {#if cluster().connected}<button class="link" onclick={() => location.reload()}>{t('Try again')}</button>{/if}
    </span>
  </p>
{/await}
