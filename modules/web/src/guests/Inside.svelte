<script lang="ts">
  // Information from the guest agent, with the addresses first.
  import { live } from '../api/live.svelte';
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import type { Guest } from './guests';

  const { guest }: { guest: Guest } = $props();

  interface Card {
    name: string;
    'ip-addresses'?: { 'ip-address': string }[];
  }

  const agent = $derived(`/nodes/${guest.node}/qemu/${guest.vmid}/agent`);
  const cards = live<{ result: Card[] }>(() => `${agent}/network-get-interfaces`, 30);
  const system = live<{ result: { 'pretty-name'?: string; 'kernel-release'?: string } }>(() => `${agent}/get-osinfo`, 300);

  /** Addresses that every guest has are omitted. */
  const OWN = /^(?:127\.|::1$|fe80:)/i;

  const placed = $derived((cards.data?.result ?? []).map(card => ({ name: card.name, addresses: (card['ip-addresses'] ?? []).map(each => each['ip-address']).filter(each => !OWN.test(each)) })).filter(card => card.addresses.length));
  const os = $derived(system.data?.result);
</script>

{#if cards.data || cards.error}
  <Section title={t('Guest information')}>
    <dl class="props">
      {#if cards.error}
        <div><dt>{t('Guest agent')}</dt><dd><Icon shape="warn" tone="warn" /> {t('not responding. Check that qemu-guest-agent is installed and running in the guest.')}</dd></div>
      {:else}
        {#each placed as card (card.name)}<div><dt>{card.name}</dt><dd class="num">{#each card.addresses as address, index (address)}{#if index}<br />{/if}{address}{/each}</dd></div>{:else}<div><dt>{t('IP addresses')}</dt><dd>{t('none yet')}</dd></div>{/each}
        {#if os?.['pretty-name']}<div><dt>{t('Operating system')}</dt><dd>{[os['pretty-name'], os['kernel-release']].filter(Boolean).join(', ')}</dd></div>{/if}
      {/if}
    </dl>
  </Section>
{/if}
