import { computed, type ReadonlySignal, signal } from '@preact/signals';

export type Theme = 'system' | 'light' | 'dark';

const storageKey = 'conclave.theme';
const nextTheme: Readonly<Record<Theme, Theme>> = { system: 'light', light: 'dark', dark: 'system' };

function loadTheme(): Theme {
  const stored = localStorage.getItem(storageKey);
  return stored === 'light' || stored === 'dark' ? stored : 'system';
}

const selected = signal<Theme>(loadTheme());
selected.subscribe((value) => {
  document.documentElement.dataset['theme'] = value;
});

export const theme: ReadonlySignal<Theme> = selected;

const system = matchMedia('(prefers-color-scheme: dark)');
const isSystemDark = signal(system.matches);
system.addEventListener('change', () => {
  isSystemDark.value = system.matches;
});

/** The effective color scheme, for canvas drawing that CSS cannot style. */
export const isDark: ReadonlySignal<boolean> = computed(() =>
  selected.value === 'system' ? isSystemDark.value : selected.value === 'dark',
);

export function switchTheme(): void {
  selected.value = nextTheme[selected.value];
  localStorage.setItem(storageKey, selected.value);
}
