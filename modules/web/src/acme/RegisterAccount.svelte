<script lang="ts">
  // Registers an ACME account in two steps, so that only the certificate authority that the user chose is contacted.
  import type { AcmeDirectory, AcmeMetadata } from '../api/answers';
  import { filled, type Values } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { ApiError } from '../api/request';
  import { call } from '../api/session.svelte';
  import { finishing } from '../guests/operations';
  import Check from '../ui/Check.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import Folded from '../ui/Folded.svelte';
  import { t } from '../ui/words';

  const { proposed, close }: { proposed: string; close: () => void } = $props();

  const known = live<AcmeDirectory[]>(() => '/cluster/acme/directories', 300);
  const authorities = $derived([
    ...(known.data ?? []).map(({ name, url }) => ({ value: url, label: name })),
    { value: '', label: t('Other') },
  ]);

  // svelte-ignore state_referenced_locally
  const form = $state({ name: proposed, contact: '', url: '', keyId: '', key: '', accepted: false });
  let chosen = $state<string>();
  let asked = $state.raw<AcmeMetadata & { directory: string }>();

  const authority = $derived(chosen ?? authorities[0].value);
  const directory = $derived(authority || form.url.trim());
  const meta = $derived(asked?.directory === directory ? asked : undefined);

  function requireAll(values: Values) {
    const missing = Object.keys(values).filter(name => !values[name]);
    if (missing.length) {
      throw new ApiError(0, '', Object.fromEntries(missing.map(name => [name, t('This field is required.')])));
    }
  }

  async function run() {
    const account = { name: form.name.trim(), contact: form.contact.trim(), directory };
    requireAll(account);
    if (!meta) {
      asked = { directory, ...(await call<AcmeMetadata>('GET', '/cluster/acme/meta', { directory })) };
      Object.assign(form, { keyId: '', key: '', accepted: false });
      return false;
    }
    if (meta.termsOfService && !form.accepted) {
      throw new ApiError(0, '', { tos_url: t('Accept the terms of service to register.') });
    }
    const keys = { 'eab-kid': form.keyId.trim(), 'eab-hmac-key': form.key.trim() };
    if (meta.externalAccountRequired || form.keyId || form.key) {
      requireAll(keys);
    }
    return finishing(/acme/)(call('POST', '/cluster/acme/account', filled({ ...account, ...keys, tos_url: meta.termsOfService ?? '' })));
  }
</script>

{#snippet binding()}
  <Field name="eab-kid" label={t('EAB key ID')} mono bind:value={form.keyId} />
  <Field name="eab-hmac-key" label={t('EAB HMAC key')} type="password" bind:value={form.key} />
{/snippet}

<Dialog title={t('Register an account')} action={meta ? t('Register') : t('Next')} lasting {run} {close}>
  <Field name="name" label={t('Name')} bind:value={form.name} />
  <Field name="contact" label={t('Email')} bind:value={form.contact} />
  <Field
    name="authority"
    label={t('Certificate authority')}
    options={authorities}
    bind:value={() => authority, value => (chosen = value)}
  />
  <Field name="directory" label={t('Directory URL')} bind:value={() => authority || form.url, url => ([chosen, form.url] = ['', url])} />
  {#if meta?.termsOfService}
    {const terms = $derived(meta.termsOfService)}
    <p class="terms">
      {#if /^https?:\/\//.test(terms)}<a href={terms} target="_blank" rel="noreferrer">{terms}</a>{:else}{terms}{/if}
    </p>
    <Check name="tos_url" label={t('I accept the terms of service')} bind:checked={form.accepted} />
  {/if}
  {#if meta?.externalAccountRequired}
    <p>{t('This certificate authority requires external account binding (EAB). Enter the credentials that it gave you.')}</p>
    {@render binding()}
  {:else if meta}
    <Folded title={t('External account binding (EAB)')}>{@render binding()}</Folded>
  {/if}
</Dialog>

<style>
  .terms {
    overflow-wrap: anywhere;
  }
</style>
