<script lang="ts">
  // Each storage once, with its use.
  import type { Answer } from '../api/live.svelte';
  import { onlineIn, storagesIn, type Resource } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Meter from '../ui/Meter.svelte';
  import Section from '../ui/Section.svelte';
  import { sizeOf } from '../ui/units';
  import { list, t } from '../ui/words';
  import { storageUse, type StorageUse } from './usage';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const TYPES: Record<string, string> = {
    nfs: 'NFS',
    cifs: 'SMB/CIFS',
    lvm: 'LVM',
    lvmthin: 'LVM-Thin',
    zfspool: 'ZFS',
    rbd: 'Ceph RBD',
    cephfs: 'CephFS',
    iscsi: 'iSCSI',
    btrfs: 'Btrfs',
    pbs: 'PBS',
  };

  const storages = $derived(storageUse(storagesIn(resources.data)));
  const online = $derived(onlineIn(resources.data).length);

  function where({ nodes, shared }: StorageUse) {
    const on = nodes.length > 1 && nodes.length === online ? t('all online nodes') : list(nodes);
    return shared ? t('{nodes}, shared', { nodes: on }) : on;
  }
</script>

{#if storages.length || !resources.data}
  <Section title={t('Storages')}>
    <Awaited of={resources} />
    {#if storages.length}
      <table class="table" aria-label={t('Storages')}>
        <thead><tr><th>{t('Storage')}</th><th>{t('Type')}</th><th>{t('Nodes')}</th><th>{t('Used')}</th></tr></thead>
        <tbody>
          {#each storages as one (one.storage)}
            {const { fullest, inactive } = $derived(one)}
            <tr>
              <td>
                <a class="name" href="#/storage/{encodeURIComponent(one.storage)}?node={inactive[0] ?? fullest?.node ?? one.nodes[0]}">
                  {one.storage}
                </a>
              </td>
              <td class="dim">{one.type === 'dir' ? t('Directory') : (TYPES[one.type] ?? one.type)}</td>
              <td class="dim not-phone">{where(one)}</td>
              <td class="num wide">
                {#if fullest}
                  <Meter share={fullest.disk / fullest.maxdisk} text={sizeOf(fullest.disk, fullest.maxdisk)} />
                  {#if !one.shared && one.nodes.length > 1}<span class="dim nowrap">
                      {t('on {node}, the fullest', { node: fullest.node })}
                    </span>{/if}
                {/if}
                {#if inactive.length}
                  <span><Icon shape="warn" tone="bad" /> {t('inactive on {nodes}', { nodes: list(inactive) })}</span>
                {:else if !fullest}
                  <span class="dim">{t('not available')}</span>
                {/if}
              </td>
            </tr>
          {/each}
        </tbody>
      </table>
    {/if}
  </Section>
{/if}
