<script lang="ts">
  import { filled, flag } from '../../api/edit';
  import { lookAgain } from '../../api/live.svelte';
  import { call } from '../../api/session.svelte';
  import Confirm from '../../ui/Confirm.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';

  const { node, replaces, close }: { node: string; replaces: boolean; close: () => void } = $props();

  const pem = $state({ certificates: '', key: '' });

  async function read(part: keyof typeof pem, input: HTMLInputElement) {
    pem[part] = (await input.files?.[0]?.text()) ?? pem[part];
  }

  async function run() {
    await call('POST', `/nodes/${node}/certificates/custom`, { ...filled(pem), force: flag(replaces) });
    lookAgain(/certificates|acme/);
  }

  const text = $derived(
    [
      replaces ? t('The present custom certificate is replaced.') : '',
      t('The node presents the new certificate at once, and your browser may ask you to accept it.'),
    ].join(' '),
  );
</script>

<Confirm title={t('Upload a custom certificate to {node}', { node })} {text} action={t('Upload')} {run} {close}>
  <Field
    name="certificates"
    label={t('Certificate chain')}
    type="area"
    mono
    bind:value={pem.certificates}
    hint={t('PEM: the node’s certificate first, then its issuers.')}
  />
  <input type="file" aria-label={t('Read the certificates from a file')} onchange={event => read('certificates', event.currentTarget)} />
  <Field
    name="key"
    label={t('Private key')}
    type="area"
    mono
    bind:value={pem.key}
    hint={replaces ? t('PEM, without a passphrase. Leave empty to keep the present key.') : t('PEM, without a passphrase.')}
  />
  <input type="file" aria-label={t('Read the key from a file')} onchange={event => read('key', event.currentTarget)} />
</Confirm>
