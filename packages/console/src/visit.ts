import type { Page } from '@litebus/operations'
import type { ServiceAccess } from './http/access.ts'
import type { Service } from './services.ts'
import type { ConsoleOptions } from './types.ts'
import type { Content } from './ui/elements.ts'

/** An authorized request, and what pages and actions need to answer it. */
export interface Visit extends Service {
  /** All services that the user may view. */
  readonly services: readonly Service[]
  readonly access: ServiceAccess
  readonly query: URLSearchParams
  readonly now: number
  readonly links: ConsoleOptions['links']
}

/** A page without its frame. */
export interface View {
  readonly heading: string
  readonly content: Content
  /** The state of what the heading names. */
  readonly status?: Content
  /** Shown beside the heading. */
  readonly tools?: Content
  /** The highlighted navigation entry, if it is not the page itself. */
  readonly section?: string
  /** The text of the search box. */
  readonly search?: string
  /** Whether it has the switch "Show payloads". */
  readonly offersPayloads?: boolean
  /** How often the browser updates it; absent for never. */
  readonly refreshMs?: number | undefined
}

/** The answer of a page that leads to another URL. */
export interface Redirect {
  readonly location: string
}

/** The answer that fills the slots of a page, by their names. */
export type Slots = ReadonlyMap<string, Content>

/** The usual refresh interval. */
export const refreshMs = 5000

/** Rows per page. */
export const pageSize = 50

/** The page of a list that the URL asks for. */
export function requestedPage(
  { query }: Visit,
  cursor = 'after',
): { limit: number; after: string | undefined } {
  return { limit: pageSize, after: query.get(cursor) ?? undefined }
}

/** The requested page of a list that has been read from its start. */
export function slicePage<T>({ query }: Visit, all: readonly T[]): Page<T> {
  const start = Math.max(0, Math.trunc(Number(query.get('after'))) || 0)
  const end = start + pageSize
  return { items: all.slice(start, end), ...(end < all.length && { next: String(end) }) }
}
