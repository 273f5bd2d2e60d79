<script lang="ts">
  import type { FactorRow } from '../api/answers';
  import { flag } from '../api/edit';
  import { call } from '../api/session.svelte';
  import Check from '../ui/Check.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { saved } from './access';
  import { factorLabel, ownPassword } from './factors';
  import { changed } from './form';
  import OwnPassword from './OwnPassword.svelte';

  const { userid, factor, close }: { userid: string; factor: FactorRow; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  const form = $state({ description: factor.description, enabled: Boolean(factor.enable), own: '' });

  const values = () => ({ description: form.description, enable: flag(form.enabled) });
  const before = values();

  const save = () =>
    saved(
      call('PUT', `/access/tfa/${encodeURIComponent(userid)}/${encodeURIComponent(factor.id)}`, {
        ...changed(before, values()),
        ...ownPassword(form.own),
      }),
    );
</script>

<Dialog title={t('{factor} of {user}', { factor: factorLabel(factor), user: userid })} action={t('Save')} run={save} {close}>
  <Field name="description" label={t('Description')} bind:value={form.description} />
  <Check name="enable" label={t('Enabled')} bind:checked={form.enabled} hint={t('A disabled factor is kept, but not accepted at login.')} />
  <OwnPassword bind:value={form.own} />
</Dialog>
