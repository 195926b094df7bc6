import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { navigate, type PageName, pages } from './router.ts';

const isHelpOpen = signal(false);

/** Installs the global keyboard shortcuts. They are inactive inside form fields and dialogs. */
export function useShortcuts(): void {
  useEffect(() => {
    const handleKeyDown = (event: KeyboardEvent): void => {
      const { altKey, ctrlKey, key, metaKey, target } = event;
      const isTyping = target instanceof HTMLElement && target.matches('input, textarea, select, dialog *');
      if (altKey || ctrlKey || metaKey || isTyping) return;
      const page = (Object.keys(pages) as PageName[])[Number(key) - 1];
      if (page !== undefined) navigate(page);
      else if (key === '?') isHelpOpen.value = true;
      else if (key === '/') document.querySelector<HTMLInputElement>('input[type="search"]')?.focus();
      else return;
      event.preventDefault();
    };
    addEventListener('keydown', handleKeyDown);
    return () => removeEventListener('keydown', handleKeyDown);
  }, []);
}

export function ShortcutHelp(): JSX.Element | null {
  const element = useRef<HTMLDialogElement>(null);
  const isOpen = isHelpOpen.value;
  useEffect(() => {
    if (isOpen) element.current?.showModal();
  }, [isOpen]);
  if (!isOpen) return null;
  const close = (): void => {
    isHelpOpen.value = false;
  };
  return (
    <dialog ref={element} aria-label="Keyboard shortcuts" onClose={close}>
      <form method="dialog">
        <h2>Keyboard shortcuts</h2>
        <dl class="facts">
          {Object.values(pages).map(([, title], index) => [
            <dt key={title}>{index + 1}</dt>,
            <dd key={`${title}.`}>{title}</dd>,
          ])}
          <dt>/</dt>
          <dd>Search on this page</dd>
          <dt>?</dt>
          <dd>Show shortcuts</dd>
        </dl>
        <footer>
          <button class="button">Close</button>
        </footer>
      </form>
    </dialog>
  );
}
