// Fields of an answer, each with its coded form.
import type { Coded } from '../../src/ui/messages';

export const codedField = (key: string, code: string, text: string, args: Coded['args'] = {}) => ({ [key]: text, [`${key}-coded`]: { code, args, text } });

export const codedText = (code: string, text: string, args: Coded['args'] = {}) => codedField('text', code, text, args);

/** A list of one message. */
export const codedList = <K extends string>(key: K, code: string, text: string, args: Coded['args'] = {}) =>
  ({ [key]: [text], [`${key}-coded`]: [{ code, args, text }] }) as Record<K, string[]>;

/** Why a drive keeps its guest from migrating. */
export const driveObstacle = (drive: string, code: string, text: string, volume: string): Coded => ({
  code: 'migration.drive-obstacle',
  args: { key: drive, reason: { code, args: { volume }, text } },
  text: `${drive}: ${text}`,
});
