<script lang="ts">
  // A guest at a glance: usage, placement, hardware, snapshots, notes and last changes.
  import { say } from '../ui/messages';
  import { live } from '../api/live.svelte';
  import Charts from '../charts/Charts.svelte';
  import Icon from '../ui/Icon.svelte';
  import { capital } from '../ui/words';
  import Changes from './Changes.svelte';
  import { isHeld, isOffline, isPaused, pathOf } from './guests';
  import type { Config } from './hardware';
  import HardwareSummary from './HardwareSummary.svelte';
  import Notes from './Notes.svelte';
  import Placement from './Placement.svelte';
  import SnapshotTree from './SnapshotTree.svelte';
  import { mayReadHistory, type TabProperties } from './tabs';

  const { guest, resources }: TabProperties = $props();

  const offline = $derived(isOffline(guest, resources.data));
  const config = live<Config>(() => (offline ? '' : `${pathOf(guest)}/config`), 10);
</script>

{#if offline}
  <Placement {guest} />
{:else}
  {#if guest['status-reason'] && (guest.qmpstatus !== 'paused' || isHeld(guest))}<p role="status">
      <Icon shape={isPaused(guest) ? 'pause' : 'warn'} tone="warn" />
      {capital(say(guest, 'status-reason'))}
    </p>{/if}
  <div class="stack">
    {#if !guest.template}<Charts
        id={guest.id}
        path={pathOf(guest)}
        total={guest.maxmem}
        cores={guest.maxcpu}
        busy={guest.status === 'running'}
      />{/if}
    <div class="columns">
      <Placement {guest} />
      <HardwareSummary {guest} answer={config} />
      <div class="stack">
        {#if !guest.template}<SnapshotTree {guest} />{/if}
        {#if config.data}<Notes {guest} config={config.data} />{/if}
      </div>
    </div>
    {#if mayReadHistory(guest)}<Changes {guest} />{/if}
  </div>
{/if}

<style>
  @container page (min-width: 820px) {
    .columns {
      grid-template-columns: repeat(3, minmax(0, 1fr));
    }
  }
</style>
