// What authenticator apps are shown.
const BASE32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';

/** As many characters as RFC 4226 recommends bits: 160. */
const LENGTH = 32;

/** A secret for one app, in base 32. */
export const newSecret = () => Array.from(crypto.getRandomValues(new Uint8Array(LENGTH)), byte => BASE32[byte & 31]).join('');

/** The secret as apps read it. */
export const otpauth = (userid: string, secret: string) => `otpauth://totp/${encodeURIComponent(`Quorate:${userid}`)}?secret=${secret}&issuer=Quorate`;
