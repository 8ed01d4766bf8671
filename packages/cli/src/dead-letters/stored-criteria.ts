/* A place of dead letters knows neither reasons, payloads nor encryption keys, so these options are resolved to message ids. */
import { definedOptions } from '@litebus/core/internal'
import type { MessageSelection } from '@litebus/operations'
import { describeGaps } from '@litebus/operations/internal'
import type { DeadLetterFilter, RedriveRequest } from '@litebus/redrive'
import { maxLimit } from '@litebus/redrive/internal'
import type { Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { isStore, type OpenTool } from './tool.ts'

/** Narrows a filter by `--why`, `--payload` and `--encryption-key`. The ids that it finds do not count as the operator's choice of cancelled or skipped messages. */
export async function narrowed<T extends DeadLetterFilter>(
  filter: T,
  { why, payload, encryptionKey }: Pick<MessageSelection, 'payload' | 'why' | 'encryptionKey'>,
  { operations, places }: OpenTool,
  terminal: Terminal,
): Promise<T & Pick<RedriveRequest, 'leaveSetAside'>> {
  if ((why ?? payload ?? encryptionKey) === undefined) return filter
  const { places: names = places.map(({ name }) => name), messageIds, from, before } = filter
  if (operations === undefined || !names.every(isStore))
    throw new UsageError(
      'expected the inbox or outbox with --payload, --why and --encryption-key, found another place: pass --place inbox, or --outbox',
    )
  const selection = definedOptions<MessageSelection>({
    state: 'parked',
    why,
    payload,
    encryptionKey,
    from,
    before,
  })
  const ids: string[] = []
  for (const axis of new Set(names)) {
    let after: string | undefined
    do {
      const { items, next, coverage } = await operations.messages({ ...selection, axis, limit: 1000, after })
      for (const gap of coverage ? describeGaps(coverage) : []) terminal.err(gap)
      for (const { message } of items) if (messageIds?.includes(message.id) ?? true) ids.push(message.id)
      if (ids.length > maxLimit)
        throw new UsageError(
          `expected at most ${String(maxLimit)} dead letters with this payload, reason or encryption key, found more: select a period with --from and --before`,
        )
      after = next
    } while (after !== undefined)
  }
  return { ...filter, messageIds: ids, leaveSetAside: (why ?? messageIds) === undefined }
}
