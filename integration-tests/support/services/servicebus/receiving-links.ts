import rhea, { type Connection, type Delivery, type Sender } from 'rhea'
import type { DeadLetterReason, Entity, SessionLock, SettlementKind } from './entity.ts'
import { isNext, type ServiceBusFaults, type ServiceBusOperations } from './faults.ts'
import {
  amqpError,
  deliveredMessage,
  holdAttach,
  internalsOf,
  outcome,
  refuse,
  spareCredit,
  ticksOf,
  type Fields,
} from './wire.ts'

const sessionFilter = 'com.microsoft:session-filter'
const presettled = 1

/** A link by which a client receives: a sender, seen from here. */
interface ReceivingLink {
  readonly sender: Sender
  readonly entity: Entity
  readonly openedAt: number
  readonly stopListening: () => void
  session: SessionLock | undefined
}

export interface ReceivingLinks {
  attach(sender: Sender, entity: Entity): void
  /** Sends what there is credit for. */
  serve(sender: Sender): void
  settle(sender: Sender, delivery: Delivery, how: SettlementKind): void
  detach(sender: Sender): void
  /** All links of a connection have ended at the same time. */
  detachAll(connection: Connection): void
  /** Ends links from this side, of one entity where one is named. */
  end(condition: string, description: string, entity?: Entity): void
}

export interface ReceivingLinksSetup {
  readonly faults: ServiceBusFaults
  readonly operations: ServiceBusOperations
  readonly later: (act: () => void) => void
}

export function createReceivingLinks({ faults, operations, later }: ReceivingLinksSetup): ReceivingLinks {
  const links = new Map<Sender, ReceivingLink>()

  const serve = (link: ReceivingLink): void => {
    const { sender, entity, session } = link
    if (!links.has(sender) || link.openedAt < faults.stalledBefore) return
    if (entity.options.requiresSession && session === undefined) return
    while (sender.is_open() && spareCredit(sender) > 0) {
      if (sender.snd_settle_mode === presettled) {
        const stored = entity.takeAndDelete(session?.id)
        if (stored === undefined) return
        sender.send(deliveredMessage(stored))
        continue
      }
      const lock = entity.take(session?.owner ?? link, session?.id)
      if (lock === undefined) return
      sender.send(deliveredMessage(lock.stored, lock.lockedUntil), Buffer.from(lock.token, 'hex'))
    }
  }
  const end = ({ sender }: ReceivingLink, condition: string, description: string): void => {
    detach(sender)
    sender.attach()
    sender.close(amqpError(condition, description))
  }
  const detach = (...senders: readonly Sender[]): void => {
    const ended = senders.flatMap((sender) => links.get(sender) ?? [])
    // Remove all links first, so that none receives a message that another one releases.
    for (const link of ended) {
      links.delete(link.sender)
      link.stopListening()
    }
    for (const link of ended) link.entity.release(link)
  }
  const open = (sender: Sender, entity: Entity, onReady: (link: ReceivingLink) => void): ReceivingLink => {
    const link: ReceivingLink = {
      sender,
      entity,
      openedAt: performance.now(),
      session: undefined,
      stopListening: entity.onReady(() => {
        onReady(link)
      }),
    }
    links.set(sender, link)
    return link
  }
  /** Waits for a session as the service does: the attach is answered once there is one, or refused at its time limit. */
  const attachToSession = (sender: Sender, entity: Entity, wanted: string | undefined): void => {
    const accept = (link: ReceivingLink): boolean => {
      if (link.session !== undefined) return true
      const session = entity.acceptSession(
        {
          owner: link,
          onLost: () => {
            end(
              link,
              'com.microsoft:session-lock-lost',
              'The session lock has expired on the MessageSession.',
            )
          },
        },
        wanted,
      )
      if (session === undefined) return false
      if (session === 'held') {
        end(link, 'com.microsoft:session-cannot-be-locked', 'The requested session cannot be accepted.')
        return true
      }
      link.session = session
      const properties = { 'com.microsoft:locked-until-utc': wrapLong(ticksOf(session.lockedUntil)) }
      internalsOf(sender).local.attach.properties = properties
      sender.set_source({ address: sender.source.address, filter: { [sessionFilter]: session.id } })
      sender.set_target(sender.target)
      sender.attach()
      return true
    }
    const link = open(sender, entity, (ready) => {
      if (accept(ready)) serve(ready)
    })
    if (accept(link)) return
    holdAttach(sender)
    const limitMs = Number((sender.properties as Fields | undefined)?.['com.microsoft:timeout'] ?? 60_000)
    setTimeout(() => {
      if (link.session === undefined && links.has(sender))
        end(link, 'com.microsoft:timeout', 'The operation did not complete within the allotted time.')
    }, limitMs).unref()
  }

  return {
    attach(sender, entity) {
      const filter = sender.source.filter as Fields | undefined
      if (filter !== undefined && sessionFilter in filter) {
        if (!entity.options.requiresSession) {
          const text =
            'A sessionful message receiver cannot be created on an entity that does not require sessions.'
          sender.close(amqpError('amqp:not-allowed', text))
          return
        }
        attachToSession(sender, entity, textOf(filter[sessionFilter]))
        return
      }
      if (entity.options.requiresSession) {
        const text =
          'It is not possible for an entity that requires sessions to create a non-sessionful receiver.'
        sender.close(amqpError('amqp:not-allowed', text))
        return
      }
      sender.set_source({ address: sender.source.address })
      sender.set_target(sender.target)
      open(sender, entity, serve)
    },
    serve(sender) {
      const link = links.get(sender)
      if (link !== undefined) serve(link)
    },
    settle(sender, delivery, how) {
      const link = links.get(sender)
      if (link === undefined || isNext(faults, 'loseDispositions')) return
      operations.dispositions += 1
      const state = delivery.remote_state as { readonly error?: { readonly info?: Fields } } | undefined
      const settled = link.entity.settle(
        (delivery.tag as Buffer).toString('hex'),
        how,
        reasonOf(state?.error?.info),
      )
      if (isNext(faults, 'loseDispositionAnswers')) return
      later(() => {
        if (settled) delivery.update(true, outcomes[how])
        else refuse(delivery, lockLost)
        // rhea keeps a delivery until both sides have settled it, and clients leave that to this one.
        Object.assign(delivery, { remote_settled: true })
        serve(link)
      })
    },
    detach,
    detachAll(connection) {
      // rhea has forgotten those whose attach was not answered.
      detach(...[...links.keys()].filter((sender) => sender.connection === connection))
    },
    end(condition, description, entity) {
      for (const link of [...links.values()])
        if (entity === undefined || link.entity === entity) end(link, condition, description)
    },
  }
}

const outcomes: Readonly<Record<SettlementKind, unknown>> = {
  complete: outcome.accepted({}).described(),
  abandon: outcome.modified({}).described(),
  deadLetter: outcome.rejected({}).described(),
}
const lockLost = amqpError(
  'com.microsoft:message-lock-lost',
  'The lock supplied is invalid. Either the lock expired, or the message has already been removed.',
)

function reasonOf(info: Fields | undefined): DeadLetterReason {
  return {
    reason: textOf(info?.DeadLetterReason),
    description: textOf(info?.DeadLetterErrorDescription),
  }
}

function textOf(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined
}

function wrapLong(bytes: Buffer): unknown {
  return (rhea.types as unknown as { readonly wrap_long: (value: Buffer) => unknown }).wrap_long(bytes)
}
