import type { JSX } from 'preact';

/** SVG paths on a 16 × 16 grid. */
const shapes = {
  overview: 'M2.500 2.500h4v6h-4zM9.500 2.500h4v3h-4zM2.500 11.500h4v2h-4zM9.500 8.500h4v5h-4z',
  timeline: 'M4 2v12M2.500 5h3M2.500 11h3M8 5h5.500M8 11h4',
  cluster: 'M8 2.5 13.500 5.500v5L8 13.500 2.500 10.500v-5zM8 8l5.500-2.500M8 8 2.500 5.500M8 8v5.500',
  load: 'M2 12.500 5.500 8l3 2.500L14 4M2 2v12h12',
  keys: 'M2.500 4h11M2.500 8h11M2.500 12h7',
  config: 'M2.500 5h11M2.500 11h11M6 3v4M10 9v4',
  locks: 'M4 7.500h8v6H4zM5.500 7.500V5a2.500 2.500 0 0 1 5 0v2.500',
  jobs: 'M2.500 4h11v9.500h-11zM2.500 7h11M5.500 2.500v2M10.500 2.500v2',
  services: 'M2.500 3h11v4h-11zM2.500 9h11v4h-11zM5 5h.1M5 11h.1',
  access: 'M8 2 13 4v4c0 3-2.200 5-5 6-2.800-1-5-3-5-6V4zM6 8l1.500 1.500L10 6.700',
  user: 'M10.500 5.200a2.500 2.500 0 1 1-5 0 2.500 2.500 0 0 1 5 0M3 13.500c.5-4.500 9.500-4.500 10 0',
  clients: 'M3 3h10v7H3zM6 13h4M8 10v3',
  events: 'M8 4.500V8l2.500 1.500M14 8A6 6 0 1 1 2 8a6 6 0 0 1 12 0',
  alarms: 'M8 2.500 14 13H2zM8 6.500v3M8 11.200v.1',
  add: 'M8 3v10M3 8h10',
  menu: 'M2.500 4h11M2.500 8h11M2.500 12h11',
  back: 'M9.500 3.500 5 8l4.500 4.500',
  close: 'm4 4 8 8M12 4l-8 8',
  copy: 'M6 6h7v7H6zM3.500 10H3V3h7v.5',
  folder: 'M2.500 4h4l1.500 1.500h5.500V12.500h-11z',
  key: 'M9.500 6.500a3 3 0 1 1-6 0 3 3 0 0 1 6 0M8.800 8.600l4.200 4M11 10.800l-1.200 1.200',
  done: 'm3.500 8.500 3 3 6-7',
  theme: 'M8 2.500a5.500 5.500 0 1 0 0 11zM8 2.500a5.500 5.500 0 0 1 0 11',
  pause: 'M6 4v8M10 4v8',
  play: 'm5.500 3.500 6.500 4.500-6.500 4.500z',
} as const;

export type IconName = keyof typeof shapes;

/** A decorative icon, hidden from screen readers. The surrounding element must provide the label. */
export function Icon({ name }: { readonly name: IconName }): JSX.Element {
  return (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={shapes[name]} />
    </svg>
  );
}
