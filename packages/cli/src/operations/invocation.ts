import type { Operations, Page, PageRequest } from '@litebus/operations'
import { json as toJson, plain, table, type Column, type Terminal } from '../terminal.ts'

/** One run of a command. */
export interface Invocation {
  readonly operations: Operations
  readonly terminal: Terminal
  readonly json: boolean
  /** Its positional argument. */
  readonly argument: string | undefined
  /** Those of these options that the command has. */
  readonly options: PageRequest & {
    readonly reason?: string
    readonly approver?: string
    readonly wait?: boolean
  }
}

/** Prints a page as a table or as JSON, and says how to continue if it is not the last. */
export function printPage<Row>(
  { terminal, json }: Invocation,
  page: Page<Row>,
  {
    columns,
    ifEmpty,
    hint,
  }: { readonly columns: readonly Column<Row>[]; readonly ifEmpty: string; readonly hint?: string },
): void {
  if (json) terminal.out(toJson(page))
  else if (page.items.length === 0) terminal.err(plain(ifEmpty))
  else {
    terminal.out(table(page.items, columns, terminal))
    if (hint !== undefined) terminal.err(hint)
  }
  if (page.next !== undefined) terminal.err(`There are more. To continue, add --after ${page.next}`)
}

/** A time in UTC, to the second. */
export function timeOf(time: Date | undefined): string {
  return time?.toISOString().replace(/\.\d+/u, '') ?? '-'
}
