<script lang="ts">
  // The cloud-init user, SSH keys and network.
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import { label } from '../actions';
  import type { Guest } from '../guests';
  import { free, type Config } from '../hardware';
  import { partsOf } from '../property';
  import { targetsOn } from '../storages';
  import { change } from './change';

  const { guest, config, close }: { guest: Guest; config: Config; close: () => void } = $props();

  const text = (key: string) => String(config[key] ?? '');

  /** The keys are stored URL-encoded. */
  function plain(keys: string) {
    try {
      return decodeURIComponent(keys);
    } catch {
      return keys;
    }
  }

  // svelte-ignore state_referenced_locally
  const drive = Object.entries(config).some(([, value]) => /cloudinit/.test(String(value)));
  const had = partsOf(text('ipconfig0'), 'ip');
  let ciuser = $state(text('ciuser'));
  let cipassword = $state('');
  let sshkeys = $state(plain(text('sshkeys')));
  let ip = $state((had.get('ip') ?? 'dhcp') === 'dhcp' ? '' : (had.get('ip') ?? ''));
  let gw = $state(had.get('gw') ?? '');
  let nameserver = $state(text('nameserver'));
  let searchdomain = $state(text('searchdomain'));

  async function save() {
    // Other parts, such as those of IPv6, stay.
    const others = [...had].filter(([name]) => name !== 'ip' && name !== 'gw').map(([name, value]) => `${name}=${value}`);
    const ipconfig0 = [ip ? `ip=${ip}` : 'ip=dhcp', ip && gw && `gw=${gw}`, ...others].filter(Boolean).join(',');
    const wanted: Record<string, string> = { ciuser, sshkeys: encodeURIComponent(sshkeys.trim()), ipconfig0, nameserver, searchdomain };
    if (cipassword) {
      wanted.cipassword = cipassword;
    }
    if (!drive) {
      const [storage] = await targetsOn(guest.node, 'images');
      if (!storage) {
        throw new Error(t('This node has no active storage for disk images: add one, or select another node.'));
      }
      wanted[free(config, 'ide')] = `${storage.storage}:cloudinit`;
    }
    await change(guest, config, wanted);
  }
</script>

<Dialog title={t('Cloud-init of {guest}', { guest: label(guest) })} action={t('Save')} run={save} {close}>
  <p>{t('Guests created from a cloud image apply these settings at their next start.')}</p>
  <div class="pair even">
    <Field name="ciuser" label={t('User')} bind:value={ciuser} placeholder={t('image default')} />
    <Field name="cipassword" label={t('Password')} type="password" bind:value={cipassword} placeholder={'cipassword' in config ? t('unchanged') : t('none')} />
  </div>
  <Field name="sshkeys" label={t('SSH public keys, one per line')} type="area" mono bind:value={sshkeys} placeholder="ssh-ed25519 AAAA… me@desk" />
  <div class="pair even">
    <Field name="ipconfig0" label={t('IP address')} bind:value={ip} placeholder="DHCP" hint="10.0.0.5/24" />
    <Field name="gw" label={t('Gateway')} bind:value={gw} placeholder={t('none')} />
  </div>
  <div class="pair even">
    <Field name="nameserver" label={t('DNS server')} bind:value={nameserver} placeholder={t('use host settings')} />
    <Field name="searchdomain" label={t('DNS domain')} bind:value={searchdomain} placeholder={t('use host settings')} />
  </div>
</Dialog>
