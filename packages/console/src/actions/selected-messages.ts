import type { MessageSelection } from '@litebus/operations'
import { card, detail, notice } from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { counted } from '../ui/format.ts'
import { messageTable } from '../ui/messages.ts'
import { pageSize, type Visit } from '../visit.ts'

/** The rows behind the ids of a plan, so that its user can recognize them. Undefined for a plan without ids. */
export async function selectedCard(
  visit: Visit,
  { axis, ids }: Pick<MessageSelection, 'axis' | 'ids'>,
  unmatchedIds: readonly string[] = [],
): Promise<Content> {
  if (ids === undefined) return undefined
  const shown = ids.slice(0, pageSize)
  const { items } = await visit.operations.messages({ axis, ids: shown, limit: pageSize })
  return card(
    'Selected messages',
    unmatchedIds.length > 0 &&
      notice(
        'warning',
        tag('strong', `This does not apply to ${counted(unmatchedIds.length, 'selected message')}:`),
        unmatchedIds.slice(0, pageSize).map((id) => tag('code', id)),
      ),
    messageTable(
      visit,
      items.map(({ message }) => message),
      'None of them exists any more.',
    ),
    shown.length < ids.length && detail(`And ${counted(ids.length - shown.length, 'more message')}.`),
  )
}
