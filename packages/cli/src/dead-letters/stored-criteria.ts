/* A place of dead letters knows neither reasons nor encryption keys, so these options are resolved to message ids. */
import { whyOf, type Criteria } from '@litebus/operations'
import { maxLimit, type DeadLetterFilter } from '@litebus/redrive'
import { UsageError } from '../usage-error.ts'
import { isStore, type OpenTool } from './tool.ts'

/** Narrows a filter by `--why` and `--encryption-key`. A redrive revives cancelled messages only by reason, id or cause. */
export async function narrowed<T extends DeadLetterFilter>(
  filter: T,
  {
    why,
    encryptionKey,
    isRedrive = false,
  }: Pick<Criteria, 'why' | 'encryptionKey'> & { readonly isRedrive?: boolean },
  { operations, places }: OpenTool,
): Promise<T> {
  if ((why ?? encryptionKey) === undefined) return filter
  const { places: names = places.map(({ name }) => name), messageIds, groups, from, before } = filter
  if (operations === undefined || !names.every(isStore))
    throw new UsageError(
      'expected the inbox or outbox with --why and --encryption-key, found another place: pass --place inbox, or --outbox',
    )
  const leavesCancelled = isRedrive && (why ?? messageIds ?? groups) === undefined
  const selection = { state: 'parked', why, encryptionKey, from, before } as const
  const ids: string[] = []
  for (const axis of new Set(names)) {
    let after: string | undefined
    do {
      const { items, next } = await operations.messages({ ...selection, axis, limit: 1000, after })
      for (const { message } of items)
        if (
          (messageIds?.includes(message.id) ?? true) &&
          !(leavesCancelled && whyOf(message) === 'cancelled')
        )
          ids.push(message.id)
      if (ids.length > maxLimit)
        throw new UsageError(
          `expected at most ${String(maxLimit)} dead letters with this reason or encryption key, found more: select a period with --from and --before`,
        )
      after = next
    } while (after !== undefined)
  }
  return { ...filter, messageIds: ids }
}
