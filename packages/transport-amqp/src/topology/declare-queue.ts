/*
 * Declares a queue, with the arguments that keep it from deleting messages.
 *
 * The arguments of a queue cannot change, and RabbitMQ refuses a declaration that differs from them. A queue that an earlier
 * release or another client has created lacks the protective arguments. It is then declared again without them.
 */
import type { AmqpDriverConnection } from '../driver.ts'
import { onScratchChannel } from '../scratch-channel.ts'
import { readServerClose } from '../server-close.ts'
import { hasLengthLimit, queueArguments, queueDefaults, unreachedLimit, type AmqpQueue } from './topology.ts'

/** For each declaration that the broker has accepted, whether that was with the protective arguments. */
const isProtected = new WeakMap<AmqpQueue, boolean>()

/** Whether the broker has confirmed that a queue has an unreachable delivery limit, although its options name none. */
export function hasUnreachedLimit(queue: AmqpQueue): boolean {
  return isProtected.get(queue) === true && 'x-delivery-limit' in protectiveArguments(queue)
}

/** Declares one queue, on channels of its own. */
export async function declareQueue(driver: AmqpDriverConnection, queue: AmqpQueue): Promise<void> {
  const given = queueArguments(queue)
  const protective = protectiveArguments(queue)
  const full = { ...given, ...protective }
  // The broker's own overflow has to be named beside a length limit, but an existing queue may have it by default.
  const { 'x-overflow': overflow, ...withoutOverflow } = given
  const bare = overflow === 'drop-head' ? withoutOverflow : given
  const forms = [full, ...[given, bare].filter((form, at) => differs(form, at === 0 ? full : given))]

  const refusals: unknown[] = []
  for (const form of forms) {
    try {
      await onScratchChannel(driver, (channel) =>
        channel.assertQueue(queue.name, {
          durable: queue.durable ?? queueDefaults.durable,
          exclusive: queue.exclusive ?? queueDefaults.exclusive,
          autoDelete: queue.autoDelete ?? queueDefaults.autoDelete,
          arguments: form,
        }),
      )
      isProtected.set(queue, form === full)
      return
    } catch (error) {
      if (!readServerClose(error).inequivalent) throw error
      refusals.push(error)
    }
  }
  // The broker names only the first difference. Report one that the user's options have caused.
  const isAboutOptions = (refusal: unknown): boolean =>
    Object.keys(protective).every((name) => !readServerClose(refusal).text.includes(`'${name}'`))
  throw refusals.find(isAboutOptions) ?? refusals[0]
}

function differs(one: object, other: object): boolean {
  return Object.keys(one).length !== Object.keys(other).length
}

/** From RabbitMQ 4, a quorum queue deletes a message after 20 returns. By default, it can also lose a dead letter on its way. */
function protectiveArguments(queue: AmqpQueue): Record<string, unknown> {
  const { kind = queueDefaults.kind, deadLetter, overflow } = queue
  if (kind !== 'quorum') return {}
  if (deadLetter === undefined)
    return 'x-delivery-limit' in queueArguments(queue) ? {} : { 'x-delivery-limit': unreachedLimit }
  // At-least-once needs reject-publish. With a length limit and no overflow, the user wants the oldest to be dead-lettered.
  const mayReject = overflow === 'reject-publish' || (overflow === undefined && !hasLengthLimit(queue))
  return deadLetter.strategy === undefined && mayReject
    ? { 'x-dead-letter-strategy': 'at-least-once', 'x-overflow': 'reject-publish' }
    : {}
}
