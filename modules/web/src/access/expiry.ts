// When an account or a token expires. The API has seconds since 1970, and 0 for never.
import { language, t } from '../ui/words';

/** The local day as a date field has it; empty for never. */
export function dayOf(expire = 0): string {
  const date = new Date(expire * 1000);
  return expire ? [date.getFullYear(), date.getMonth() + 1, date.getDate()].map(part => String(part).padStart(2, '0')).join('-') : '';
}

/** The last second of a local day. */
export const endOf = (day: string) => (day ? String(new Date(`${day}T23:59:59`).getTime() / 1000) : '0');

export const dateText = (seconds: number) => new Date(seconds * 1000).toLocaleDateString(language(), { dateStyle: 'medium' });

export const expiryText = (expire = 0) => (expire ? dateText(expire) : t('never'));

export const expiryOrder = (expire = 0) => expire || Number.MAX_SAFE_INTEGER;

export const hasExpired = (expire: number | undefined, nowMs: number) => Boolean(expire) && Number(expire) * 1000 < nowMs;
