import type { Operations } from '@litebus/operations'
import type { Runs } from './redrive/runs.ts'
import type { Access } from './types.ts'
import type { Content } from './ui/elements.ts'

/** An authorized request, and what pages and actions need to answer it. */
export interface Visit {
  readonly operations: Operations
  readonly runs: Runs
  readonly access: Access
  readonly query: URLSearchParams
  readonly now: number
  /** Limits the wait for the storage. */
  readonly read: <T>(work: Promise<T>) => Promise<T>
}

/** A page without its frame. */
export interface View {
  readonly heading: string
  readonly content: Content
  /** Shown beside the heading. */
  readonly tools?: Content
  /** The highlighted navigation entry, if it is not the page itself. */
  readonly section?: string
  /** The text of the search box. */
  readonly search?: string
  /** How often the browser updates it; absent for never. */
  readonly refreshMs?: number | undefined
}

/** The usual refresh interval. */
export const refreshMs = 5000

/** Rows per page. */
export const pageSize = 50

/** The page of a list that the URL asks for. */
export function requestedPage({ query }: Visit): { limit: number; after: string | undefined } {
  return { limit: pageSize, after: query.get('after') ?? undefined }
}
