import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Modal } from './design/dialog.tsx';
import { offeredPages } from './page-permissions.ts';
import { navigate, pages } from './router.ts';

const pageKeys = '1234567890-=';

/** Handles the global keyboard shortcuts and shows their help. They are inactive inside form fields and dialogs. */
export function Shortcuts(): JSX.Element | null {
  const [isHelpOpen, setHelpOpen] = useState(false);
  useEffect(() => {
    const handleKeyDown = (event: KeyboardEvent): void => {
      const { altKey, ctrlKey, key, metaKey, target } = event;
      const isTyping =
        target instanceof HTMLElement && target.matches('input, textarea, select, .code-editor, dialog *');
      if (altKey || ctrlKey || metaKey || isTyping) return;
      const page = offeredPages.value.find((_, index) => pageKeys[index] === key);
      if (page !== undefined) navigate(page);
      else if (key === '?') setHelpOpen(true);
      else if (key === '/') document.querySelector<HTMLInputElement>('input[type="search"]')?.focus();
      else return;
      event.preventDefault();
    };
    addEventListener('keydown', handleKeyDown);
    return () => removeEventListener('keydown', handleKeyDown);
  }, []);
  if (!isHelpOpen) return null;
  return (
    <Modal title="Keyboard shortcuts" onClose={() => setHelpOpen(false)}>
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
    </Modal>
  );
}
