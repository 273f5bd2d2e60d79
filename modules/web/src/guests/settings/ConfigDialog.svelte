<script lang="ts">
  // Adds or edits options of a guest. Only what was changed is sent.
  import type { Snippet } from 'svelte';
  import { ApiError } from '../../api/request';
  import Dialog from '../../ui/Dialog.svelte';
  import { t } from '../../ui/words';
  import { label as nameOf } from '../guests';
  import { change } from '../change/change';
  import { Draft, provideDraft } from './draft.svelte';
  import Input from './Input.svelte';
  import type { Editor, Input as Described } from './kinds';
  import { fieldOf, type Typed } from './values';

  interface Properties extends Editor {
    adding?: boolean;
    inputs?: Described[];
    initial?: Typed;
    /** For a dialog that reads the values itself. */
    draft?: Draft;
    /** Values that are worked out on submit. It may throw an ApiError with fields. */
    decide?: () => Typed;
    /** The option that is written, if the user can choose another than `key`. */
    target?: string;
    children?: Snippet;
  }

  const {
    guest,
    config,
    key,
    label,
    close,
    adding,
    inputs = [],
    initial,
    draft = new Draft(config, { ...initial }),
    decide,
    target = key,
    children,
  }: Properties = $props();

  // svelte-ignore state_referenced_locally
  provideDraft(draft);

  /** Moves the API's errors from options to fields; without a certain field the dialog shows the message. */
  function placed({ status, fields }: ApiError) {
    const found = Object.entries(fields).map(([name, why]) => [fieldOf(name === target ? key : name, why, draft.typed), why]);
    return new ApiError(status, found.map(([, why]) => why).join('; '), found.every(([name]) => name) ? Object.fromEntries(found) : {});
  }

  async function save() {
    for (const { at, check } of inputs) {
      const flaw = check?.(draft.get(at));
      if (flaw) {
        throw new ApiError(0, flaw.text, { [at]: flaw.text });
      }
    }
    const wanted = Object.entries(draft.wanted(decide?.())).map(([name, value]) => [name === key ? target : name, value]);
    try {
      await change(guest, config, Object.fromEntries(wanted));
    } catch (error) {
      throw error instanceof ApiError && Object.keys(error.fields).length ? placed(error) : error;
    }
  }

  const names = $derived({ part: label, guest: nameOf(guest) });
</script>

<Dialog
  title={adding ? t('Add to {guest}: {part}', names) : t('{part} of {guest}', names)}
  action={adding ? t('Add') : t('Save')}
  run={save}
  {close}
>
  {#each inputs as input (input.at)}<Input {...input} />{/each}
  {@render children?.()}
</Dialog>
