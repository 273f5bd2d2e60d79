// WebAuthn, as far as the mock checks it.

/** As long as a real one. */
export const CHALLENGE = 'A'.repeat(43);

/** Whether a browser's key answered the challenge. */
export const isAnswer = (kind: string, credential = '{}') => {
  const { clientDataJSON = '' } = JSON.parse(credential).response ?? {};
  const told = JSON.parse(Buffer.from(clientDataJSON, 'base64url').toString() || '{}');
  return told.type === `webauthn.${kind}` && told.challenge === CHALLENGE;
};
