/* What a test bus does with a message before its write. */
import { types } from 'node:util'
import { noTelemetry, type Clock } from '@litebus/core'
import type { GroupsOf } from '@litebus/core/adapter'
import { isJob } from '@litebus/core/internal'
import type { BusPlan } from '../plan/plan.ts'
import { withoutUniqueKey, type Outgoing } from '../send/outgoing.ts'
import { createAppend, notSendable } from '../send/route.ts'
import type { Intercept } from '../send/send.ts'

/** A database does not share the clock, so points in time become delays. The writer reports an invalid one. */
export function withRelativeDelay<TTransaction>(
  outgoing: Outgoing<TTransaction>,
  clock: Clock,
): Outgoing<TTransaction> {
  const { at } = Object(outgoing.options.visibility) as { readonly at?: unknown }
  if (!types.isDate(at) || Number.isNaN(at.getTime())) return outgoing
  const visibility = { afterMs: Math.max(0, at.getTime() - clock.now()) }
  return { ...outgoing, options: { ...outgoing.options, visibility } }
}

/** Records each send and publish in the outbox, so that a rollback removes the entry. */
export function recordSends<TTransaction>(
  plan: BusPlan<TTransaction>,
  { hasTransport, groupsOf }: { readonly hasTransport: boolean; readonly groupsOf: GroupsOf },
): Intercept<TTransaction> {
  const { options } = plan
  const record = createAppend('outbox', options, {
    store: plan.storage.outbox,
    contracts: [...plan.local, ...options.publishes],
    telemetry: noTelemetry,
  })
  return async (outgoing, next) => {
    const { kind, contract } = outgoing
    if (kind === 'schedule' || kind === 'cancel') return next(outgoing)
    // With a broker, an event has to be listed and published.
    const listed = (kind === 'publish' ? options.publishes : options.sends).some(
      ({ name }) => name === contract.name,
    )
    if (hasTransport && !listed && (kind === 'publish' || contract.stream !== undefined))
      throw notSendable({ kind, contract }, options.publishes)
    const isLocal =
      kind === 'publish' ||
      plan.handled.some(({ name }) => name === contract.name) ||
      !options.sends.some(({ name }) => name === contract.name)
    // `jobOf` needs the id in the inbox.
    const local = isLocal || isJob(contract) ? await next(outgoing) : undefined
    const recorded = withoutUniqueKey(outgoing.options)
    if (local === undefined || (kind === 'publish' && groupsOf(contract.name).length === 0))
      return record({ ...outgoing, options: recorded })
    const { messageId = local.id } = outgoing.options
    if (local.outcome === 'sent') await record({ ...outgoing, options: { ...recorded, messageId } })
    return isJob(contract) ? local : { ...local, id: messageId }
  }
}
