// The ticket is stored in the cookie that the API reads.
export const COOKIE = 'PVEAuthCookie';
const LIFETIME_SECONDS = 2 * 3600;

/** A second factor in the API's format: a TOTP code has six digits, recovery keys are longer. */
export function secondFactor(code: string): string {
  const plain = code.replace(/\s/g, '');
  return `${/^\d{6}$/.test(plain) ? 'totp' : 'recovery'}:${plain}`;
}

/** The second factors that a login accepts. */
export interface Asked {
  webauthn?: { publicKey: PublicKeyCredentialRequestOptionsJSON };
  /** Whether a code is accepted too. */
  codes: boolean;
}

/** The second factors that a partial ticket requires. */
export function asked(ticket: string): Asked {
  const challenge = /^PVE:!tfa!([^:]+):/.exec(ticket);
  const kinds = challenge ? JSON.parse(decodeURIComponent(challenge[1].replaceAll('+', ' '))) : {};
  return { webauthn: kinds.webauthn, codes: !kinds.webauthn || 'totp' in kinds || 'recovery' in kinds };
}

/** The ticket in the page's cookies, unless it has expired. */
export function ticketIn(cookies: string, nowSeconds: number): { ticket: string; user: string } | null {
  const cookie = cookies.split('; ').find(part => part.startsWith(`${COOKIE}=`));
  const ticket = cookie ? decodeURIComponent(cookie.slice(COOKIE.length + 1)) : '';
  const parts = /^PVE:([^:]+):([0-9A-Fa-f]{8}):/.exec(ticket);
  return parts && nowSeconds - parseInt(parts[2], 16) < LIFETIME_SECONDS ? { ticket, user: userIn(parts[1]) } : null;
}

/** A ticket writes unusual bytes of a user id as /XX. */
function userIn(text: string): string {
  return text.includes('/') ? decodeURIComponent(text.replaceAll('/', '%')) : text;
}
