<script lang="ts">
  import { MediaQuery } from 'svelte/reactivity';
  import GuestIcon from '../guests/GuestIcon.svelte';
  import { every } from '../guests/actions';
  import { onPhone, runs } from '../guests/columns';
  import { guestsIn, haState, sign, type Guest } from '../guests/guests';
  import type { Column } from '../ui/columns';
  import TableSection from '../ui/TableSection.svelte';
  import { duration, percent, size, sizeOf } from '../ui/units';
  import { t } from '../ui/words';
  import type { NodeProperties } from './node';

  const { node, resources }: NodeProperties = $props();

  const phone = new MediaQuery('(max-width: 719px)');
  const rows = $derived(guestsIn(resources.data).filter(guest => guest.node === node));
  const columns: Column<Guest>[] = [
    { id: 'name', label: t('Name'), text: guest => guest.name ?? '' },
    { id: 'id', label: t('ID'), text: guest => String(guest.vmid) },
    { id: 'type', label: t('Type'), text: guest => (guest.type === 'lxc' ? t('Container') : 'VM') },
    { id: 'status', label: t('Status'), text: guest => sign(guest).word },
    { id: 'ha', label: 'HA', text: haState },
    { id: 'cpu', label: 'CPU', right: true, text: guest => (runs(guest) ? percent(guest.cpu) : ''), order: guest => guest.cpu ?? 0 },
    {
      id: 'memory',
      label: t('Memory'),
      right: true,
      text: guest => (runs(guest) ? sizeOf(guest.mem, guest.maxmem) : guest.maxmem ? size(guest.maxmem) : ''),
      order: guest => guest.mem ?? 0,
    },
    {
      id: 'uptime',
      label: t('Uptime'),
      right: true,
      text: guest => (runs(guest) ? duration(guest.uptime) : ''),
      order: guest => guest.uptime ?? 0,
    },
  ];
</script>

{#snippet name(guest: Guest)}<GuestIcon {guest} /> <a class="name" href="#/guest/{guest.vmid}">{guest.name || guest.vmid}</a>{/snippet}

<TableSection
  name="node-guests"
  title={t('Guests')}
  of={resources}
  {rows}
  key={guest => guest.id}
  columns={phone.current ? columns.map(onPhone) : columns}
  cells={{ name }}
  actions={every}
  empty={t('No guests on this node.')}
/>
