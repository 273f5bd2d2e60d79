<script lang="ts">
  // The guests' health checks and their results.
  import { isOn } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { confirm, open } from '../frame/dialogs.svelte';
  import { sidOf, type Guest } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import { say } from '../ui/messages';
  import Section from '../ui/Section.svelte';
  import Table from '../ui/Table.svelte';
  import { t } from '../ui/words';
  import { checkWords } from './check';
  import GuestLink from './GuestLink.svelte';
  import { changed, mayChange, nameOf, type Guests, type Probe } from './ha';
  import ProbeDialog from './ProbeDialog.svelte';
  import Problem from './Problem.svelte';
  import { probeWord, rowOf, type StatusRow } from './status';

  /** `status` is undefined unless it is current. */
  const { guests, managed, status }: { guests: Guests; managed: Guest[]; status?: StatusRow[] } = $props();

  const probes = live<Probe[]>(() => '/cluster/ha/quorate/probes', 15);

  function stateText(probe: Probe): string {
    const state = rowOf(status, 'probe', probe.sid)?.state;
    return isOn(probe.disable) ? t('disabled') : state ? probeWord(state) : status ? t('not checked') : t('unknown');
  }

  const columns: Column<Probe>[] = [
    { id: 'guest', label: t('Guest'), text: probe => nameOf(probe.sid, guests) },
    { id: 'check', label: t('Check'), text: probe => checkWords(probe.check ?? '') },
    { id: 'state', label: t('State'), text: stateText },
    { id: 'interval', label: t('Interval'), text: probe => `${probe.interval ?? 10}\u00a0s`, right: true },
    { id: 'strikes', label: t('Failure threshold'), text: probe => String(probe.strikes ?? 3), right: true },
    { id: 'comment', label: t('Comment'), text: probe => String(probe.comment ?? ''), optional: true },
  ];

  const add = () => open(ProbeDialog, { guests: managed.filter(guest => !probes.data?.some(probe => probe.sid === sidOf(guest))) });
  const remove = ({ sid }: Probe) =>
    confirm({
      title: t('Remove the health check of {guest}', { guest: nameOf(sid, guests) }),
      text: t('The guest is then assumed healthy as long as it is running.'),
      action: t('Remove'),
      run: () => call('DELETE', `/cluster/ha/quorate/probes/${encodeURIComponent(sid)}`).then(changed),
    });
  const actions = (probe: Probe) =>
    mayChange()
      ? [
          { label: t('Edit…'), run: () => open(ProbeDialog, { probe, guests: managed }) },
          { label: t('Remove…'), danger: true, run: () => remove(probe) },
        ]
      : [];
</script>

{#snippet end()}{#if mayChange() && probes.data}<button class="button is-main" onclick={add}>
      {t('Add a health check')}
    </button>{/if}{/snippet}
{#snippet guest(probe: Probe)}<GuestLink sid={probe.sid} name={guests.get(probe.sid)?.name} />{/snippet}
{#snippet current(probe: Probe)}
  {const result = $derived(rowOf(status, 'probe', probe.sid))}
  {stateText(probe)}
  <Problem text={say(probe, 'problem')} />
  {#if result && result.state !== 'healthy'}<Problem text={result.failure} /><Problem text={say(result, 'reason')} />{/if}
{/snippet}

<Section title={t('Health checks')} {end}>
  <Awaited of={probes} />
  {#if probes.data?.length === 0}<p class="empty">{t('No health checks: a running guest is assumed healthy.')}</p>{/if}
  {#if probes.data?.length}<Table
      name="ha-probes"
      label={t('Health checks')}
      rows={probes.data}
      key={probe => probe.sid}
      {columns}
      cells={{ guest, state: current }}
      {actions}
    />{/if}
</Section>
