<script lang="ts">
  // Adds or edits a realm of any type.
  import type { FactorRow } from '../../api/answers';
  import { edits, filled } from '../../api/edit';
  import { call, current } from '../../api/session.svelte';
  import Check from '../../ui/Check.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import Icon from '../../ui/Icon.svelte';
  import { t } from '../../ui/words';
  import { saved } from '../access';
  import { refuse, required } from '../form';
  import { realmOf } from '../rights';
  import DirectoryFields from './DirectoryFields.svelte';
  import ProviderFields from './ProviderFields.svelte';
  import { isBuiltIn, isDirectory, realmType, type Settings } from './realms';
  import { formOf, valuesOf } from './settings';

  const { realm, stored: given, close }: { realm?: string; stored?: Settings; close: () => void } = $props();

  /** A new directory is reached over verified TLS unless the user chooses otherwise. */
  const NEW: Settings = { type: 'ldap', mode: 'ldaps', verify: 1 };

  // svelte-ignore state_referenced_locally
  const stored = given ?? NEW;
  const before = valuesOf(String(stored.type), formOf(stored), stored);

  let name = $state('');
  let type = $state(String(stored.type));
  let form = $state(formOf(stored));
  let check = $state(true);

  const beginsRequirement = $derived(Boolean(realm) && form.requiresFactor && !before.tfa);

  /** Refuses a requirement that would lock the caller out. */
  async function requireOwnFactor() {
    const user = current()?.user ?? '';
    if (
      beginsRequirement &&
      realmOf(user) === realm &&
      !(await call<FactorRow[]>('GET', `/access/tfa/${encodeURIComponent(user)}`)).some(factor => factor.enable)
    ) {
      refuse('tfa', t('You have no second factor yourself, and would be locked out. Add one first.'));
    }
  }

  async function save() {
    const values = valuesOf(type, form, stored);
    const checked = isDirectory(type) && check ? '1' : '';
    if (!realm) {
      return saved(
        call('POST', '/access/domains', filled({ realm: required('realm', name), type, ...values, 'check-connection': checked })),
      );
    }
    await requireOwnFactor();
    // The stored password, which the form never has, goes with its bind user.
    const known = { ...before, password: before.bind_dn && !values.bind_dn ? 'stored' : '' };
    return saved(
      call(
        'PUT',
        `/access/domains/${encodeURIComponent(realm)}`,
        filled({ ...edits(known, values), digest: String(stored.digest ?? ''), 'check-connection': checked }),
      ),
    );
  }
</script>

<Dialog
  title={realm ? t('Edit the realm {realm}', { realm }) : t('Add a realm')}
  action={realm ? t('Save') : t('Add')}
  wide={!isBuiltIn(type)}
  run={save}
  {close}
>
  <div class="pair even">
    {#if !realm}
      <Field name="realm" label={t('Name')} bind:value={name} placeholder="corp" />
      <Field
        name="type"
        label={t('Type')}
        bind:value={type}
        options={['ldap', 'ad', 'openid'].map(value => ({ value, label: realmType(value) }))}
      />
    {/if}
    <Field name="comment" label={t('Comment')} bind:value={form.texts.comment} hint={t('Shown on the login page.')} />
  </div>
  {#if isDirectory(type)}
    <DirectoryFields {type} editing={Boolean(realm)} bind:form />
    <Check
      name="check-connection"
      label={t('Check the connection')}
      bind:checked={check}
      hint={t('The settings are saved only if the server responds.')}
    />
  {:else if type === 'openid'}
    <ProviderFields editing={Boolean(realm)} bind:form />
  {/if}
  <div class="pair even">
    <Check name="default" label={t('Default realm')} bind:checked={form.flags.default} hint={t('Preselected on the login page.')} />
    {#if type !== 'openid'}<Check name="tfa" label={t('Require two-factor authentication')} bind:checked={form.requiresFactor} />{/if}
  </div>
  {#if beginsRequirement}<p>
      <Icon shape="warn" tone="warn" />
      {t('Users of this realm who have no second factor can no longer log in.')}
    </p>{/if}
</Dialog>
