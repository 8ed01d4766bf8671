import type { LogFields, Logger } from '../../ports/logger.ts'
import type { WriteItem } from '../../ports/writers.ts'

/** Logs a warning about a contract, unless the same text was logged for it before. */
export type WarnOnce = (contract: WriteItem['contract'], text: string, fields?: LogFields) => void

/** An ingress writes contract names that come from publishers, so their number is limited. */
const maxWarnings = 1000

/** Creates the warnings of one writer. */
export function createWarnOnce(logger: Logger): WarnOnce {
  const logged = new Set<string>()
  return ({ name, version }, text, fields) => {
    const key = `${name} ${text}`
    if (logged.has(key) || logged.size >= maxWarnings) return
    logged.add(key)
    logger.warn(text, { contractName: name, contractVersion: version, ...fields })
  }
}

const longDelayMs = 60_000

/** Warns of valid write options that rarely do what the caller means. */
export function warnOfOptions({ contract, options = {} }: WriteItem, warn: WarnOnce): void {
  const { orderingKey, visibility, tenantId, from } = options
  if ('tenantId' in options && (tenantId ?? from) === undefined)
    warn(
      contract,
      'tenantId is undefined, so the message has no tenant: if that is intended, omit the option',
    )
  if ('orderingKey' in options && (orderingKey ?? from) === undefined)
    warn(
      contract,
      'orderingKey is undefined, so the message is not ordered: if that is intended, omit the option',
    )
  if (orderingKey === undefined || visibility === undefined) return
  const delayMs = 'at' in visibility ? visibility.at.getTime() - Date.now() : visibility.afterMs
  if (delayMs <= longDelayMs) return
  warn(
    contract,
    'a delayed message blocks the later messages of its ordering key until it is due: use a timer (schedule), or send it without orderingKey',
    { delayMs },
  )
}

/**
 * Warns of a follow-up that only its payload identified as a repeat. A retry that starts over cannot be told from a job
 * that resumes at a checkpoint and sends an equal payload, which is then lost.
 */
export function warnOfRepeat({ contract, options = {} }: Omit<WriteItem, 'message'>, warn: WarnOnce): void {
  const { from, sendKey, messageId, idempotency } = options
  if (from === undefined || (sendKey ?? messageId ?? idempotency) !== undefined) return
  warn(
    contract,
    `a follow-up was not sent, because an earlier run of the handler ${from.handler} sent an equal one: that is correct if the handler starts over, but one that resumes at a checkpoint must pass a sendKey, such as the row number, or call bus.send, or become a workflow`,
    { messageId: from.messageId },
  )
}
