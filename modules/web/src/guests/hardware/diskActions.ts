// What can be done with a VM's disk besides editing it.
import { isOn } from '../../api/edit';
import { openLazily } from '../../frame/dialogs.svelte';
import type { Choice } from '../../ui/choice';
import { t } from '../../ui/words';
import { DRIVE, storageOf } from '../hardware';
import { removal } from '../settings/editing';
import type { Subject } from '../settings/kinds';
import { valueAt } from '../settings/values';

/** @param why empty = it is possible */
const unless = (why: string | false, choice: Choice): Choice => (why ? { ...choice, disabled: true, hint: why } : choice);

const protectedBy = ({ config }: Subject) => isOn(config.protection) && t('Turn off the protection in Options first.');
const running = ({ guest }: Subject) => guest.status !== 'stopped' && t('Shut down the guest first.');

const move = (subject: Subject): Choice => ({
  label: t('Move storage…'),
  run: () => openLazily(() => import('./MoveDisk.svelte'), subject),
});
const reassign = (subject: Subject): Choice => ({
  label: t('Reassign owner…'),
  run: () => openLazily(() => import('./ReassignDisk.svelte'), subject),
});

export function diskActions(subject: Subject): Choice[] {
  const detach = (text: string) => unless(protectedBy(subject), removal(subject, text, t('Detach')));
  if (!storageOf(valueAt(subject.config, `${subject.key}.file`))) {
    return [detach(t('The guest loses access to this device of the host. The data on the device is kept.'))];
  }
  const visible = DRIVE.test(subject.key);
  return [
    ...(visible ? [{ label: t('Resize…'), run: () => openLazily(() => import('./ResizeDisk.svelte'), subject) }] : []),
    unless(!visible && running(subject), move(subject)),
    unless(protectedBy(subject) || running(subject), reassign(subject)),
    detach(
      visible
        ? t(
            'The guest loses access to the disk: immediately if it can be unplugged, otherwise at the next start. The data is kept as an unused disk.',
          )
        : t('From its next start, the guest may not boot or may ask for a disk recovery key. The data is kept as an unused disk.'),
    ),
  ];
}

export const unusedActions = (subject: Subject): Choice[] => [
  { label: t('Attach…'), run: () => openLazily(() => import('./EditDisk.svelte'), subject) },
  unless(protectedBy(subject), reassign(subject)),
  unless(
    protectedBy(subject),
    removal(
      subject,
      t('The volume {volume} and all data on it are destroyed. This cannot be undone.', { volume: String(subject.config[subject.key]) }),
      t('Destroy'),
    ),
  ),
];
