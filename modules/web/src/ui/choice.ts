/** One line of a menu. */
export interface Choice {
  label: string;
  hint?: string;
  disabled?: boolean;
  danger?: boolean;
  run?: () => void;
}
