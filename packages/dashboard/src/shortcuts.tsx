import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { offeredPages } from './page-permissions.ts';
import { navigate, pages } from './router.ts';

const pageKeys = '1234567890';
const isHelpOpen = signal(false);

/** Installs the global keyboard shortcuts. They are inactive inside form fields and dialogs. */
export function useShortcuts(): void {
  useEffect(() => {
    const handleKeyDown = (event: KeyboardEvent): void => {
      const { altKey, ctrlKey, key, metaKey, target } = event;
      const isTyping = target instanceof HTMLElement && target.matches('input, textarea, select, dialog *');
      if (altKey || ctrlKey || metaKey || isTyping) return;
      const page = offeredPages.value.find((_, index) => pageKeys[index] === key);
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
          {offeredPages.value.map((page, index) => [
            <dt key={page}>{pageKeys[index]}</dt>,
            <dd key={`${page}.`}>{pages[page][1]}</dd>,
          ])}
          <dt>/</dt>
          <dd>Search on this page</dd>
          <dt>?</dt>
          <dd>Show shortcuts</dd>
        </dl>
        <div class="dialog-buttons">
          <button class="button">Close</button>
        </div>
      </form>
    </dialog>
  );
}
