<script lang="ts">
  // Any other option, as it is written in the configuration.
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import { label } from '../actions';
  import { labelOf, SWITCHES } from '../hardware';
  import { change, type Subject } from './change';

  const { guest, config, part, close }: Subject = $props();

  const CHOICES: Record<string, string[]> = {
    bios: ['seabios', 'ovmf'],
    scsihw: ['virtio-scsi-single', 'virtio-scsi-pci', 'lsi', 'megasas', 'pvscsi'],
    ostype: ['l26', 'l24', 'win11', 'win10', 'win8', 'win7', 'other', 'solaris'],
  };
  const OTHERS = ['agent', 'audio0', 'bios', 'boot', 'ciuser', 'cpulimit', 'cpuunits', 'hookscript', 'ipconfig0', 'machine', 'nameserver', 'onboot', 'ostype', 'protection', 'scsihw', 'searchdomain', 'serial0', 'startup', 'tablet', 'usb0', 'vga', 'watchdog'];

  // svelte-ignore state_referenced_locally
  const isNew = part.key === '';
  // svelte-ignore state_referenced_locally
  let key = $state(part.key);
  // svelte-ignore state_referenced_locally
  let value = $state(String(config[part.key] ?? ''));
  const missing = OTHERS.filter(each => !(each in config));

  const options = $derived(
    SWITCHES.has(key)
      ? [
          { value: '', label: t('default') },
          { value: '1', label: t('yes') },
          { value: '0', label: t('no') },
        ]
      : CHOICES[key] && [{ value: '', label: t('default') }, ...CHOICES[key].map(each => ({ value: each, label: each }))],
  );
</script>

<Dialog title={isNew ? t('Set an option of {guest}', { guest: label(guest) }) : t('{part} of {guest}', { part: part.label, guest: label(guest) })} action={t('Save')} run={() => change(guest, config, { [key]: value })} {close}>
  {#if isNew}<Field name="key" label={t('Option')} bind:value={key} known={missing} hint={t('The option name as in "qm set".')} />{/if}
  <Field name={key || 'value'} label={isNew ? t('Value') : labelOf(key)} bind:value type={['description', 'sshkeys'].includes(key) ? 'area' : 'text'} {options} hint={options ? undefined : t('Leave empty to use the default.')} />
</Dialog>
