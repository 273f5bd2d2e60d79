<script lang="ts">
  // A guest's snapshot tree.
  import { live, lookAgain } from '../api/live.svelte';
  import { call, may } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import type { Choice } from '../ui/choice';
  import Menu from '../ui/Menu.svelte';
  import Section from '../ui/Section.svelte';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';
  import { act, ended, label } from './actions';
  import type { Guest } from './guests';
  import { nested, type Snapshot } from './snapshots';
  import TakeSnapshot from './TakeSnapshot.svelte';

  const { guest }: { guest: Guest } = $props();

  const path = $derived(`/nodes/${guest.node}/qemu/${guest.vmid}/snapshot`);
  const snapshots = live<Snapshot[]>(() => path, 10);
  const rows = $derived(nested(snapshots.data ?? []));

  const remove = (name: string) =>
    attempt(t('Could not delete the snapshot {name} of {guest}', { name, guest: label(guest) }), async () => {
      await ended(await call<string>('DELETE', `${path}/${name}`));
      lookAgain();
    });

  const choices = (name: string): Choice[] =>
    [
      may('VM.Snapshot.Rollback') && {
        label: t('Roll back'),
        hint: guest.status === 'running' ? t('stops the guest and restarts it from the snapshot; later changes are lost') : t('later changes are lost'),
        danger: true,
        run: () => act(guest, `snapshot/${name}/rollback`, t('Could not roll back to {name}', { name }), guest.status === 'running' ? { start: '1' } : {}),
      },
      may('VM.Snapshot') && { label: t('Delete'), hint: t('does not affect the guest’s current state'), run: () => remove(name) },
    ].filter(choice => choice !== false);
</script>

{#snippet take()}{#if may('VM.Snapshot')}<button class="link" onclick={() => open(TakeSnapshot, { guest })}>{t('Take snapshot')}</button>{/if}{/snippet}

<Section title={t('Snapshots')} end={take}>
  <Awaited of={snapshots} />
  {#if rows.length === 1}
    <p class="empty">{t('No snapshots. Take one before an upgrade so that you can roll back.')}</p>
  {:else if rows.length > 1}
    <ul class="snapshots">
      {#each rows as { snapshot, depth } (snapshot.name)}
        <li style:--depth={depth}>
          {#if snapshot.name === 'current'}
            <b>{t('now')}</b>
          {:else}
            <span class="cut" title={snapshot.description}>{snapshot.name} <span class="dim">{snapshot.description}</span></span>
            <span class="dim num">{snapshot.snaptime ? moment(snapshot.snaptime) : ''}</span>
            <Menu label={t('Actions')} about={snapshot.name} quiet choices={choices(snapshot.name)} />
          {/if}
        </li>
      {/each}
    </ul>
  {/if}
</Section>
