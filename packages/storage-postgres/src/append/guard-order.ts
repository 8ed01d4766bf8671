import type { NewMessage } from '@litebus/core/adapter'
import type { AxisNames } from '../schema/names.ts'
import type { Write } from './append.ts'

/** What is known about the server that is written to. */
export interface CheckedServer {
  readonly axis: AxisNames
  /** Start time of the server on which the sequences were last found in order. */
  readonly checkedServer: () => string
  /** Has the next call check them again. */
  readonly distrust: () => void
}

/**
 * Keeps messages with an ordering key from overtaking older ones after a switch-over, which leaves the sequence behind.
 * The check is part of the write, so a caller who does not await it loses nothing when the server has only restarted.
 */
export function guardOrder(target: CheckedServer, messages: readonly NewMessage[], write: Write): Write {
  if (messages.every(({ orderingKey }) => orderingKey === undefined)) return write
  return async (expression, values, how) => {
    const check = `${target.axis.fn('check_server')}($${String(values.length + 1)})`
    const answer = await write(`${check} || ${expression}`, [...values, target.checkedServer()], how)
    if (!answer.startsWith('@')) return answer
    target.distrust()
    return answer.slice(1)
  }
}
