<script lang="ts">
  // A guest's notes.
  import { openLazily } from '../frame/dialogs.svelte';
  import Markdown from '../ui/Markdown.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import type { Guest } from './guests';
  import type { Config } from './hardware';
  import { mayUse } from './operations';

  const { guest, config }: { guest: Guest; config: Config } = $props();

  const notes = $derived(String(config.description ?? ''));
  const edit = () => openLazily(() => import('./EditNotes.svelte'), { guest, notes });
</script>

{#snippet end()}{#if mayUse(guest, 'VM.Config.Options')}<button class="link" onclick={edit}>
      {notes ? t('Edit') : t('Add notes')}
    </button>{/if}{/snippet}

<Section title={t('Notes')} {end}>
  {#if notes}<div class="notes"><Markdown text={notes} /></div>{:else}<p class="empty dim">{t('No notes for this guest.')}</p>{/if}
</Section>
