// Gives main.slow.test.ts a bundle of the program, which starts much faster than tsx.
// oxlint-disable-next-line import/no-unassigned-import -- importing the program runs it
import './main.ts';
