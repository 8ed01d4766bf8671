import type { OperationsStorage, Page, PageRequest, Operations } from '@litebus/operations'
import type { Flags } from '../command-line.ts'
import type { Settings } from '../settings.ts'
import { json as toJson, plain, table, type Column, type Terminal } from '../terminal.ts'

/** An open service. */
export interface Service {
  readonly storage: OperationsStorage
  readonly operations: Operations
  /** The options with which a suggested command selects this service. */
  readonly scope: Flags
}

/** One run of a command. */
export interface Invocation<Options = PageRequest> extends Service {
  readonly settings: Settings
  readonly terminal: Terminal
  readonly json: boolean
  /** Adds the connection options to the commands that a text mentions. */
  readonly inScope: (text: string) => string
  /** Its positional arguments. */
  readonly args: readonly string[]
  /** The first of them. */
  readonly argument: string | undefined
  readonly options: Options
}

/** Reads the requested page. A filter can return short pages, which are joined, except those of a payload search. */
export async function fullPage<Row>(
  { limit = 100, after }: PageRequest,
  read: (page: PageRequest) => Promise<Page<Row>>,
): Promise<Page<Row>> {
  let page = await read({ limit, after })
  while (
    page.next !== undefined &&
    page.coverage === undefined &&
    page.stoppedEarly !== true &&
    page.items.length < limit
  ) {
    const more = await read({ limit: limit - page.items.length, after: page.next })
    page = { ...more, items: [...page.items, ...more.items] }
  }
  return page
}

interface Layout<Row> {
  readonly columns: readonly Column<Row>[]
  readonly ifEmpty: string
  readonly hint?: string
  /** Replaces each row by its id. */
  readonly idOf?: (row: Row) => string
}

/** Prints a page or a whole list as a table or as JSON, and says how to continue if there is more. */
export function printPage<Row>(
  { terminal, json }: Invocation<unknown>,
  listed: Page<Row> | readonly Row[],
  { columns, ifEmpty, hint = '', idOf }: Layout<Row>,
): void {
  const page: Page<Row> = 'items' in listed ? listed : { items: listed }
  if (json) terminal.out(toJson(idOf === undefined ? page : { ...page, items: page.items.map(idOf) }))
  else if (page.items.length === 0) terminal.err(plain(ifEmpty))
  else {
    terminal.out(idOf === undefined ? table(page.items, columns, terminal) : page.items.map(idOf).join('\n'))
    if (hint !== '') terminal.err(hint)
  }
  const rest =
    page.stoppedEarly === true ? 'The queue is long, so only a part of it was examined' : 'There are more'
  if (page.next !== undefined) terminal.err(`${rest}. To continue, add --after ${page.next}`)
}

/** A time in UTC, to the second. */
export function timeOf(time: Date | undefined): string {
  return time?.toISOString().replace(/\.\d+/u, '') ?? '-'
}
