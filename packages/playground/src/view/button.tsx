import type { ComponentChildren, VNode } from 'preact';
import type { Control } from '../model/control.ts';
import type { Story } from '../model/story.ts';

interface ButtonProps {
  readonly onClick: (button: Element) => void;
  readonly isEnabled?: boolean;
  /** `primary` is the guide's button, and `suggested` the one on the stage that does the same. */
  readonly emphasis?: 'primary' | 'suggested' | undefined;
  readonly name?: string;
  readonly children: ComponentChildren;
}

/** Uses `aria-disabled`, because a button with `disabled` would lose the keyboard focus. */
export function Button({ children, emphasis, isEnabled = true, name, onClick }: ButtonProps): VNode {
  return (
    <button
      type="button"
      class={emphasis}
      aria-label={name}
      aria-disabled={!isEnabled}
      onClick={({ currentTarget }) => isEnabled && onClick(currentTarget)}
    >
      {children}
    </button>
  );
}

export function ControlButton({ control, story }: { readonly control: Control; readonly story: Story }): VNode {
  const { isEnabled, label, name } = control;
  return (
    <Button
      name={name}
      isEnabled={isEnabled}
      emphasis={name === story.next?.name ? 'suggested' : undefined}
      onClick={() => story.perform(control)}
    >
      {label}
    </Button>
  );
}
