<script lang="ts">
  // A guest's screen or serial port.
  import type { Answer } from '../api/live.svelte';
  import { refine } from '../frame/place.svelte';
  import { power } from '../guests/actions';
  import { guestsIn, type Resource } from '../guests/guests';
  import { t } from '../ui/words';
  import Viewer from './Viewer.svelte';

  const { resources, id, query }: { resources: Answer<Resource[]>; id: string; query: URLSearchParams } = $props();

  const guest = $derived(guestsIn(resources.data).find(each => String(each.vmid) === id));
  const serial = $derived(query.get('serial') === '1');
</script>

{#snippet title()}<h1><a class="name" href="#/guest/{id}">{guest?.name ?? ''}</a> <span class="dim">{id}</span></h1>{/snippet}
{#snippet choices()}<button class="button" onclick={() => refine(`console/${id}`, { serial: serial ? '' : '1' })}>{serial ? t('Screen') : t('Serial console')}</button>{/snippet}
{#snippet off()}
  {#if guest}
    {@const start = power(guest)[0]}
    <p class="empty">{t('{name} is not running.', { name: guest.name })} {#if start}<button class="button is-main" onclick={start.run}>{start.label}</button>{/if}</p>
  {/if}
{/snippet}

<Viewer {title} {choices} {off} path={guest && `/nodes/${guest.node}/qemu/${id}`} {serial} runs={guest !== undefined && guest.status !== 'stopped'} />
