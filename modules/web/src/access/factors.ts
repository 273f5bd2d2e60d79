// Second factors, as the API lists them.
import type { FactorRow } from '../api/answers';
import { isRoot } from '../api/session.svelte';
import type { Option } from '../ui/Field.svelte';
import { say } from '../ui/messages';
import { t } from '../ui/words';

export const factorTypes = (): Option[] => [
  { value: 'webauthn', label: t('Security key') },
  { value: 'totp', label: t('Authenticator app (TOTP)') },
  { value: 'recovery', label: t('Recovery keys') },
];

export const typeWord = (type: string) => factorTypes().find(each => each.value === type)?.label ?? type;

export const isEditable = ({ type }: FactorRow) => type === 'totp' || type === 'webauthn';

/** The server describes recovery keys itself, by how many are left. */
export const descriptionOf = (factor: FactorRow) => say(factor, 'description');

export const factorLabel = (factor: FactorRow) =>
  factor.description ? `${typeWord(factor.type)} (${descriptionOf(factor)})` : typeWord(factor.type);

/** The API asks everyone but root@pam for their own password again. */
export const ownPassword = (password: string): Record<string, string> => (isRoot() ? {} : { password });
