<script lang="ts">
  // Failed actions, in the flow of the layout, so that they cover nothing.
  import Icon from '../ui/Icon.svelte';
  import { t } from '../ui/words';
  import { cluster } from './clusterState.svelte';
  import { close, type Failure } from './messages.svelte';

  const { failures }: { failures: Failure[] } = $props();
</script>

{#if failures.length}
  <div class="failures">
    {#each failures as { id, title, text, href, remedy, warning } (id)}
      <div class={['message', { 'is-warning': warning }]} role={warning ? 'status' : 'alert'}>
        <Icon shape="warn" tone={warning ? 'warn' : 'bad'} />
        <p>
          <b>{title}</b>
          <span>{text}</span>
          {#if cluster().quorate === false}<span>
              {t('Without quorum, guests cannot be started and the configuration cannot be changed.')}
            </span>{/if}
          {#if href}<a {href} onclick={() => close(id)}>{t('View task log')}</a>{/if}
          {#if remedy}<button class="button" onclick={() => (remedy.run?.(), close(id))}>{remedy.label}</button>{/if}
        </p>
        <button class="button is-bare" aria-label={t('Dismiss')} onclick={() => close(id)}><Icon shape="close" /></button>
      </div>
    {/each}
  </div>
{/if}

<style>
  .failures {
    grid-area: failures;
    max-block-size: 30dvh;
    overflow: auto;
    font-style: normal;
  }
  .message {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr) auto;
    gap: var(--s-3);
    align-items: center;
    padding: var(--s-1) var(--s-3) var(--s-1) var(--s-5);
    border-block-end: 1px solid var(--bad-line);
    background: var(--bad-ground);
    overflow-wrap: anywhere;
  }
  .is-warning {
    border-color: var(--warn-line);
    background: var(--warn-ground);
  }
  p {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 var(--s-3);
  }
  a {
    text-decoration: underline;
  }
</style>
