// A table of numbers in typed arrays, which the garbage collector neither copies nor marks. It grows by one page at a
// time, so growth never copies rows. The numbers of one row are adjacent, because rows are accessed at random and
// usually as a whole: that costs one cache miss instead of one for each column.
import { invariant } from '../errors.ts';

const pageBits = 10;
const rowsPerPage = 1 << pageBits;
const pageMask = rowsPerPage - 1;

export interface Column<Row, Value> {
  get(row: Row): Value;
  set(row: Row, value: Value): void;
}

/** Rows are numbered from 1 and keep their number until they are freed. Declare all columns before the first row. */
export class ColumnTable<Row extends number> {
  readonly #wordsPerRow: number;
  #declaredWords = 0;
  /** Two views of the same pages. */
  readonly #intPages: Int32Array[] = [];
  readonly #floatPages: Float64Array[] = [];
  readonly #objectColumns: unknown[][][] = [];
  /** Free rows form a list through their first word. */
  readonly #nextFree: Column<Row, Row | null>;
  #firstFree: Row | null = null;
  #highestRow = 0;

  constructor({ rowBytes }: { readonly rowBytes: number }) {
    this.#wordsPerRow = rowBytes / 4;
    this.#nextFree = new LinkColumn(this.#intPages, this.#wordsPerRow, 0);
  }

  /** Declares a column of safe integers, 8 bytes each. These columns must come first. */
  float64(): Column<Row, number> {
    return new FloatColumn(this.#floatPages, this.#wordsPerRow / 2, this.#declare(2) / 2);
  }

  /** Declares a column of signed 32-bit integers. */
  int32<Value extends number = number>(): Column<Row, Value> {
    return new IntColumn(this.#intPages, this.#wordsPerRow, this.#declare(1));
  }

  /** Declares a column of optional row numbers, 4 bytes each. */
  link<Target extends number>(): Column<Row, Target | null> {
    return new LinkColumn(this.#intPages, this.#wordsPerRow, this.#declare(1));
  }

  /** Declares a column of references, which is kept outside the rows. It holds `null` in a new row. */
  object<Value>(): Column<Row, Value | null> {
    const pages: (Value | null)[][] = [];
    this.#objectColumns.push(pages);
    return new ObjectColumn(pages);
  }

  /** Returns an unused row. Its numbers are arbitrary. */
  allocate(): Row {
    const free = this.#firstFree;
    if (free !== null) {
      this.#firstFree = this.#nextFree.get(free);
      return free;
    }
    this.#highestRow += 1;
    if (this.#highestRow >>> pageBits === this.#intPages.length) this.#addPage();
    return this.#highestRow as Row;
  }

  /** Makes the row available for reuse. The table never shrinks. */
  free(row: Row): void {
    for (const pages of this.#objectColumns) pages[row >>> pageBits]![row & pageMask] = null;
    this.#nextFree.set(row, this.#firstFree);
    this.#firstFree = row;
  }

  #declare(words: number): number {
    const offset = this.#declaredWords;
    this.#declaredWords += words;
    const isAligned = offset % words === 0 && this.#wordsPerRow % words === 0;
    invariant(isAligned && this.#declaredWords <= this.#wordsPerRow, 'a column does not fit in its row');
    return offset;
  }

  #addPage(): void {
    const page = new Int32Array(rowsPerPage * this.#wordsPerRow);
    this.#intPages.push(page);
    this.#floatPages.push(new Float64Array(page.buffer));
    for (const pages of this.#objectColumns) pages.push(emptyObjectPage.slice());
  }
}

const emptyObjectPage: readonly unknown[] = Array.from({ length: rowsPerPage }, () => null);

class NumberColumn<Page> {
  protected readonly pages: readonly Page[];
  protected readonly stride: number;
  protected readonly offset: number;

  constructor(pages: readonly Page[], stride: number, offset: number) {
    this.pages = pages;
    this.stride = stride;
    this.offset = offset;
  }
}

// Each kind of column has its own methods, so that V8 compiles them for one type of array.

class FloatColumn extends NumberColumn<Float64Array> {
  get(row: number): number {
    return this.pages[row >>> pageBits]![(row & pageMask) * this.stride + this.offset]!;
  }

  set(row: number, value: number): void {
    this.pages[row >>> pageBits]![(row & pageMask) * this.stride + this.offset] = value;
  }
}

class IntColumn<Value extends number> extends NumberColumn<Int32Array> {
  get(row: number): Value {
    return this.pages[row >>> pageBits]![(row & pageMask) * this.stride + this.offset] as Value;
  }

  set(row: number, value: Value): void {
    this.pages[row >>> pageBits]![(row & pageMask) * this.stride + this.offset] = value;
  }
}

class LinkColumn<Target extends number> extends NumberColumn<Int32Array> {
  get(row: number): Target | null {
    const target = this.pages[row >>> pageBits]![(row & pageMask) * this.stride + this.offset];
    return target === 0 ? null : (target as Target);
  }

  set(row: number, target: Target | null): void {
    this.pages[row >>> pageBits]![(row & pageMask) * this.stride + this.offset] = target ?? 0;
  }
}

class ObjectColumn<Value> {
  readonly #pages: readonly Value[][];

  constructor(pages: readonly Value[][]) {
    this.#pages = pages;
  }

  get(row: number): Value {
    return this.#pages[row >>> pageBits]![row & pageMask] as Value;
  }

  set(row: number, value: Value): void {
    this.#pages[row >>> pageBits]![row & pageMask] = value;
  }
}
