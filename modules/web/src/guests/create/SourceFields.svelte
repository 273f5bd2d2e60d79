<script lang="ts">
  // Where a new VM's operating system comes from.
  import { may, mayOn } from '../../api/session.svelte';
  import { address } from '../../frame/route';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import { label } from '../guests';
  import { systems } from '../hardware/names';
  import { named } from '../settings/kinds';
  import { usable } from '../storages';
  import type { Image } from './inventory.svelte';
  import { isWindows } from './parameters';
  import type { Plan, Source } from './plan.svelte';

  const { plan, close }: { plan: Plan; close: () => void } = $props();

  const sources = $derived<{ source: Source; title: string; text: string; disabled?: boolean }[]>([
    { source: 'iso', title: t('From an ISO image'), text: t('install it through the console') },
    { source: 'cloud', title: t('From a cloud image'), text: t('set up by cloud-init') },
    {
      source: 'template',
      title: t('From a template'),
      text: plan.templates.length ? t('a clone, ready to use') : t('no templates yet'),
      disabled: plan.templates.length === 0,
    },
    { source: 'none', title: t('Network boot'), text: t('with an empty disk') },
  ]);

  const option = (image: Image) => ({
    value: image.id,
    label: image.node ? t('{volume} (only on {node})', { volume: image.volid, node: image.node }) : image.volid,
  });

  const cloud = $derived(plan.source === 'cloud');
  const content = $derived(cloud ? 'import' : 'iso');
  const fromImage = $derived(cloud || plan.source === 'iso');
  const installsWindows = $derived(isWindows(plan.ostype) && !cloud && !plan.template);
  const lacking = $derived(plan.inventory.complete && plan.images.length === 0 ? t('No image was found on the online nodes.') : '');

  /** Where the user can put another image; shared storage first. */
  const store = $derived(
    usable(plan.offer?.storages, content)
      .filter(each => mayOn(`/storage/${each.storage}`, 'Datastore.AllocateTemplate'))
      .sort((a, b) => b.shared - a.shared)
      .at(0),
  );
</script>

<fieldset class="field">
  <legend>{t('Operating system')}</legend>
  <div class="cards">
    {#each sources as { source, title, text, disabled } (source)}
      <label class="card">
        <span class="check">
          <input type="radio" name="source" checked={plan.source === source} {disabled} onchange={() => (plan.chosen.source = source)} /><b>
            {title}
          </b>
        </span><span class="dim">{text}</span>
      </label>
    {/each}
  </div>
</fieldset>
{#if plan.template}
  <Field
    name="template"
    label={t('Template')}
    options={plan.templates.map(each => ({ value: String(each.vmid), label: `${label(each)}, ${each.node}` }))}
    bind:value={() => String(plan.template?.vmid), id => (plan.chosen.template = id)}
  />
{:else}
  {#if fromImage}
    <div class="field">
      <Field
        name="image"
        also={['ide2']}
        label={cloud ? t('Cloud image') : t('ISO image')}
        options={plan.images.map(option)}
        warning={plan.inventory.failures.join('; ') || lacking}
        bind:value={() => plan.image?.id ?? '', id => (plan.chosen.image = id)}
      />
      {#if store}
        <p class="hint">
          <a href={address(`storage/${encodeURIComponent(store.storage)}`, { node: plan.node?.node ?? '', content })} onclick={close}>
            {t('Upload or download an image to {storage}', { storage: store.storage })}
          </a>
        </p>
      {:else if plan.offer && may('Datastore.Allocate')}
        <p class="hint">
          <a href="#/storage" onclick={close}>
            {cloud ? t('Add the content type Import to a storage') : t('Add the content type ISO image to a storage')}
          </a>
        </p>
      {/if}
    </div>
  {/if}
  <Field
    name="ostype"
    label={t('OS type')}
    options={named(systems())}
    hint={plan.ostype === 'win11' ? t('Preset for Windows 11, with UEFI, Secure Boot and a TPM.') : undefined}
    warning={plan.unfitForWindows11
      ? t('Windows 11 requires UEFI, a TPM, 2 cores, 4\u00a0GiB of memory and a disk of 64\u00a0GiB.')
      : undefined}
    bind:value={() => plan.ostype, ostype => (plan.chosen.ostype = ostype)}
  />
  {#if installsWindows}
    <Field
      name="ide0"
      label={t('VirtIO drivers')}
      options={[{ value: '', label: t('none') }, ...plan.driverImages.map(option)]}
      hint={plan.drivers
        ? t('Load the driver vioscsi from this second CD when the installer shows no disk.')
        : t('Without the ISO image virtio-win, the VM gets a SATA disk and an Intel E1000E, which are slower.')}
      bind:value={() => plan.drivers?.id ?? '', id => (plan.chosen.drivers = id)}
    />
  {/if}
{/if}
{#if plan.usesLogin}
  <div class="pair even">
    <Field
      name="ciuser"
      label={t('User')}
      placeholder={cloud ? t('image default') : t('as in the template')}
      bind:value={plan.login.user}
    />
    <Field
      name="ipconfig0"
      label={t('IP address (CIDR)')}
      placeholder={cloud ? 'DHCP' : t('as in the template')}
      bind:value={plan.login.ip}
    />
    {#if plan.login.ip}<Field name="gw" label={t('Gateway')} placeholder={t('none')} bind:value={plan.login.gateway} />{/if}
  </div>
  <Field
    name="sshkeys"
    label={t('SSH public key')}
    mono
    placeholder="ssh-ed25519 AAAA… me@desk"
    hint={cloud ? t('Cloud images have no password: without a key, set one on the Cloud-init tab.') : undefined}
    bind:value={plan.login.sshKeys}
  />
{/if}

<style>
  .cards {
    grid-template-columns: repeat(auto-fit, minmax(max(145px, 40%), 1fr));
  }
</style>
