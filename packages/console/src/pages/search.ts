import type { MessageSummary, Page } from '@litebus/operations'
import { card, empty, pager } from '../ui/components.ts'
import { messageTable } from '../ui/messages.ts'
import { refreshMs, requestedPage, type View, type Visit } from '../visit.ts'

const hint = 'Enter a complete message id, sender’s id, ordering key or correlation id.'

export async function searchPage(visit: Visit): Promise<View> {
  const { operations, query, read } = visit
  const search = query.get('q') ?? ''
  if (search.trim() === '') return { heading: 'Search', content: card('Messages', empty(hint)) }
  const by = query.has('caused') ? (['causationId'] as const) : undefined
  const find = (text: string): Promise<Page<MessageSummary>> =>
    read(operations.find(text, { ...requestedPage(visit), by }))
  let found = await find(search)
  // Pasted ids often have spaces around them, but so may a key.
  if (found.items.length === 0 && search !== search.trim()) found = await find(search.trim())
  return {
    heading: 'Search',
    search,
    refreshMs,
    content: card(
      `Messages ${by === undefined ? 'for' : 'caused by'} “${search}”, newest first`,
      messageTable(visit, found.items, `No message matches. ${hint}`),
      pager(visit, found.next),
    ),
  }
}
