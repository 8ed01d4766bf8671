import { definedOptions } from '@litebus/core/internal'
import type { MessageSelection } from '../service-types.ts'
import type { Operations } from '../operations-type.ts'
import type { Selection } from './resolve.ts'

const textFields = ['orderingKey', 'tenant', 'contract', 'group'] as const
const mostFound = 3
/** No further search starts after this time. */
const budgetMs = 2000

/**
 * For a selection without messages, up to three similar ones that have some: in another state or store, without spaces
 * around a value, or with a value in another field.
 */
export async function findNearby(
  operations: Pick<Operations, 'messages'>,
  selection: MessageSelection,
): Promise<readonly MessageSelection[]> {
  const found: MessageSelection[] = []
  const end = performance.now() + budgetMs
  for (const variant of variantsOf(selection)) {
    const other = definedOptions<MessageSelection>(variant)
    if (found.length === mostFound || performance.now() > end) break
    // A hint must not fail its list.
    const page = await operations.messages({ ...other, limit: 1 }).catch(() => undefined)
    if (page?.items.length === 1) found.push(other)
  }
  return found
}

function* variantsOf(selection: MessageSelection): Iterable<Selection> {
  const { axis, ids, orderingKey } = selection
  // Succeeded messages are too many to search without an index. A payload search has its own time limit.
  const states =
    (ids ?? selection.outcome)
      ? [undefined]
      : ([
          undefined,
          'parked',
          'cancelled',
          ...((orderingKey ?? selection.payload) ? (['succeeded'] as const) : []),
        ] as const)
  for (const state of states) if (state !== selection.state) yield { ...selection, state }
  if (selection.state === 'succeeded' && (ids ?? orderingKey) === undefined) return
  yield { ...selection, axis: axis === 'outbox' ? 'inbox' : 'outbox' }
  for (const name of textFields) {
    const value = selection[name]?.trim()
    if (!value) continue
    if (value !== selection[name]) yield { ...selection, [name]: value }
    for (const other of selection.state === 'succeeded' ? [] : textFields)
      if (selection[other] === undefined) yield { ...selection, [name]: undefined, [other]: value }
  }
}
