/** One line of a menu. */
export interface Choice {
  label: string;
  hint?: string;
  disabled?: boolean;
  danger?: boolean;
  /** For a choice that is on or off. */
  checked?: boolean;
  run?: () => void;
}
