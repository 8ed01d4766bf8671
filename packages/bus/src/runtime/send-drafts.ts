/* Tells the tools of an operator what `send` would write, so that they can write the same rows under their own login. */
import { InvalidOperationError, type MessageContract } from '@litebus/core'
import type { NewMessage, ServiceInstance } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'
import {
  type WriterOptions,
  cipherOf,
  defaultMaxMessageBytes,
  type SendDrafts,
} from '@litebus/processing/internal'
import { inboxWithSagaKeys } from '../features/sagas/saga-keys.ts'
import type { BusPlan } from '../plan/plan.ts'
import { createSubscriptions, type Subscriptions } from '../subscriptions/subscriptions.ts'
import { createRoute } from '../send/route.ts'
import { createSend } from '../send/send.ts'

/** The contracts of the application that `send` writes to the inbox. */
function ownContracts<TTransaction>({ local, options }: BusPlan<TTransaction>): MessageContract<unknown>[] {
  return local.filter(
    ({ name, stream }) =>
      !name.startsWith('litebus.') && (options.transport === undefined || stream === undefined),
  )
}

/** What a running instance reports of its sends, for a tool that does not have its code. */
export function describeSends<TTransaction>(
  plan: BusPlan<TTransaction>,
  { groupsOf, lineageOf }: Subscriptions,
): NonNullable<ServiceInstance['localSends']> {
  const { encryption, maxMessageBytes = defaultMaxMessageBytes, sendMiddleware, sagas = [] } = plan.options
  return {
    encrypts: cipherOf(encryption).encrypts,
    maxMessageBytes,
    contracts: ownContracts(plan).map(({ name, version, serializer }) => {
      const groups = groupsOf(name)
      const needsCode =
        sendMiddleware.length > 0 ||
        serializer !== undefined ||
        sagas.some((saga) => groups.includes(saga.name))
      return {
        name,
        version,
        lineages: Object.fromEntries(
          groups.length === 0
            ? [[defaultGroup, defaultGroup]]
            : groups.map((group) => [group, lineageOf(name, group)]),
        ),
        ...(needsCode && { needsCode }),
      }
    }),
  }
}

/** Passes a message through the send path of a bus, with an inbox that only collects its rows. */
export function createSendDrafts<TTransaction>(plan: BusPlan<TTransaction>): SendDrafts {
  const { options, storage, transactions } = plan
  const contracts = ownContracts(plan)
  const isPlainJson =
    options.sendMiddleware.length === 0 && contracts.every(({ serializer }) => serializer === undefined)
  return {
    service: options.service,
    encryption: options.encryption,
    ...(isPlainJson && { maxMessageBytes: options.maxMessageBytes ?? defaultMaxMessageBytes }),
    contracts,
    async rowsOf({ name, version }, message, sendOptions, recorded) {
      const contract = contracts.find((one) => one.name === name && one.version === version)
      if (contract === undefined)
        throw new InvalidOperationError(`expected a contract of this bus, found ${name}`)
      const rows: NewMessage[] = []
      const append: WriterOptions<TTransaction>['store']['append'] = (given) => {
        rows.push(...given)
        const createdAt = new Date(options.clock.now())
        return Promise.resolve(given.map((row) => ({ status: 'inserted', receipt: { ...row, createdAt } })))
      }
      const draft: BusPlan<TTransaction> = {
        ...plan,
        options: { ...options, requireTransaction: false },
        transactions: {
          ...transactions,
          join: (outgoing) => outgoing,
          guard: (outgoing, write) => write(outgoing),
        },
        storage: {
          ...storage,
          appender: {
            axis: 'inbox',
            ownsTransaction: () => false,
            append,
            appendWhenReady: async (given) => append(await given),
          },
          subscriptions: { ...storage.subscriptions, read: () => Promise.resolve(recorded) },
        },
      }
      const destination = {
        route: createRoute(draft, createSubscriptions(draft), inboxWithSagaKeys(draft)),
        writeUnique(): never {
          throw new InvalidOperationError(
            `expected a message for the inbox, found that send middleware gives ${name} a uniqueKey: send it from the application`,
          )
        },
      }
      const send = createSend(draft, {
        destination,
        partitions: undefined,
        noteJob: undefined,
        intercept: undefined,
      })
      await send.message({ kind: 'send', contract, message, options: sendOptions })
      return rows
    },
  }
}
