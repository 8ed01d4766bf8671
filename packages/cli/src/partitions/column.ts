import type { Column } from '../terminal.ts'

/** The partition of each row. The tables of a single store do not have this column. */
export function partitionColumn<Row>(
  itemOf: (row: Row) => { readonly partition?: string | undefined },
): Column<Row> {
  return { title: 'partition', value: (row) => itemOf(row).partition ?? '', isOptional: true }
}
