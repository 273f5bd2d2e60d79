// Security keys and platform authenticators (WebAuthn).
import { t } from '../ui/words';

/** The browser's or key's error, with a remedy. */
function trouble(error: unknown): Error {
  switch ((error as Error).name) {
    case 'SecurityError':
      return new Error(t('Keys belong to a name: open this page by its node’s name instead of its address.'));
    case 'InvalidStateError':
      return new Error(t('This key is one of them already.'));
    case 'NotAllowedError':
      return new Error(t('No key answered. Plug it in or hold it to the reader and try again; the browser has to trust this node’s certificate, too.'));
    default:
      return error as Error;
  }
}

function requireSupport() {
  if (!('PublicKeyCredential' in window) || !PublicKeyCredential.parseCreationOptionsFromJSON) {
    throw new Error(t('This browser knows no security keys: use a newer one, or codes.'));
  }
}

async function answer(ask: () => Promise<Credential | null>): Promise<string> {
  requireSupport();
  try {
    return JSON.stringify(await ask());
  } catch (error) {
    throw trouble(error);
  }
}

/** @param challenge the API's registration challenge @returns the key's response, for the API */
export const makeKey = (challenge: string) => answer(() => navigator.credentials.create({ publicKey: PublicKeyCredential.parseCreationOptionsFromJSON(JSON.parse(challenge).publicKey) }));

/** @param request the API's authentication challenge @returns a key's response, for the API */
export const askKey = (request: { publicKey: PublicKeyCredentialRequestOptionsJSON }) => answer(() => navigator.credentials.get({ publicKey: PublicKeyCredential.parseRequestOptionsFromJSON(request.publicKey) }));
