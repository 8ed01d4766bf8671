import type { Axis, NewMessage } from '@litebus/core/adapter'
import type { AxisNames } from '../sql/names.ts'
import type { Write } from './write-batch.ts'

/** What is known about the server that is written to. */
export interface CheckedServer {
  readonly axis: AxisNames
  /** For each axis, the start time of the server on which its sequence was last verified. */
  readonly checkedServers: Record<Axis, string>
}

/**
 * Keeps messages with an ordering key from overtaking older ones after a switch-over, which leaves the sequence behind.
 * The check is part of the write, so a caller who does not await it loses nothing when the server has only restarted.
 */
export function guardOrder(
  { axis, checkedServers }: CheckedServer,
  messages: readonly NewMessage[],
  write: Write,
): Write {
  if (messages.every(({ orderingKey }) => orderingKey === undefined)) return write
  return async (expression, values, how) => {
    const check = `${axis.fn('check_server')}($${String(values.length + 1)})`
    const answer = await write(`${check} || ${expression}`, [...values, checkedServers[axis.axis]], how)
    const end = answer.indexOf('@')
    if (end >= 0) checkedServers[axis.axis] = answer.slice(0, end)
    return answer.slice(end + 1)
  }
}
