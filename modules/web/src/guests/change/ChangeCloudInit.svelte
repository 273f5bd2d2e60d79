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
        throw new Error(t('This node has no storage for disks that answers: add one, or choose another node.'));
      }
      wanted[free(config, 'ide')] = `${storage.storage}:cloudinit`;
    }
    await change(guest, config, wanted);
  }
</script>

<Dialog title={t('Cloud-init of {guest}', { guest: label(guest) })} action={t('Change')} run={save} {close}>
  <p>{t('Systems made from a cloud’s image take this up at their next start.')}</p>
  <div class="pair even">
    <Field name="ciuser" label={t('User')} bind:value={ciuser} placeholder={t('the image’s own')} />
    <Field name="cipassword" label={t('Password')} type="password" bind:value={cipassword} placeholder={'cipassword' in config ? t('as it is') : t('none')} />
  </div>
  <Field name="sshkeys" label={t('SSH keys, one a line')} type="area" mono bind:value={sshkeys} placeholder="ssh-ed25519 AAAA… me@desk" />
  <div class="pair even">
    <Field name="ipconfig0" label={t('Address')} bind:value={ip} placeholder="DHCP" hint="10.0.0.5/24" />
    <Field name="gw" label={t('Gateway')} bind:value={gw} placeholder={t('none')} />
  </div>
  <div class="pair even">
    <Field name="nameserver" label={t('Name server')} bind:value={nameserver} placeholder={t('the node’s')} />
    <Field name="searchdomain" label={t('Domain')} bind:value={searchdomain} placeholder={t('the node’s')} />
  </div>
</Dialog>
