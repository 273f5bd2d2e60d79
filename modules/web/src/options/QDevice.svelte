<script lang="ts">
  // The QDevice, as the health checks report it.
  import { lookAgain } from '../api/live.svelte';
  import { call, isRoot } from '../api/session.svelte';
  import { confirm, openLazily } from '../frame/dialogs.svelte';
  import { health, sentence } from '../overview/health.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Section from '../ui/Section.svelte';
  import { say } from '../ui/messages';
  import { t } from '../ui/words';

  const checked = health();
  const check = $derived(checked.check('qdevice'));

  const add = () => openLazily(() => import('../nodes/Witness.svelte'), {});

  const remove = () =>
    confirm({
      title: t('Remove the QDevice'),
      text: t('The cluster loses its vote. A cluster of two nodes then has no quorum when one of them fails.'),
      action: t('Remove'),
      run: () => call('DELETE', '/cluster/config/qdevice').then(() => lookAgain(/./)),
    });
</script>

<Section title="QDevice">
  {#snippet end()}
    {#if check && isRoot()}
      {#if check.unused}<button class="button is-main" onclick={add}>{t('Add a QDevice…')}</button>{:else}<button
          class="link"
          onclick={remove}
        >
          {t('Remove the QDevice')}
        </button>{/if}
    {/if}
  {/snippet}
  <Awaited of={checked.answer} rows={1} />
  {#if check}<p>{sentence(say(check, 'summary'))}</p>{/if}
</Section>

<style>
  p {
    padding-block: var(--s-3);
  }
</style>
