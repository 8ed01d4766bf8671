/* Programs that a team could write with any library and default options. They use no test framework, so that they can be bundled. */
import { randomUUID } from 'node:crypto'
import { createBus, type BusStorage } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, silentLogger, type MessageHandler } from '@litebus/core'

type Work = (transaction: unknown) => Promise<void>

/** A library that is connected to a database with the table `orders`. */
export interface OrderLibrary {
  readonly transaction: (work: Work) => Promise<unknown>
  readonly nested?: (transaction: unknown, work: Work) => Promise<unknown>
  readonly insert: (transaction: unknown, id: string) => Promise<unknown>
}

/** The orders that have committed with a successful send, and those whose message was handled. They have to be equal. */
export interface Orders {
  readonly committed: string[]
  readonly shipped: string[]
}

const ship = defineContract<string>({ name: 'ship', version: 1 })
const checkOut = defineJob<string>({ name: 'check-out', version: 1 })
const ignore = (): undefined => undefined
const fail = (): Promise<never> => Promise.reject(new Error('out of stock'))

/** Starts a bus on the storage of a library. Each program reports the orders since the previous one. */
export async function startOrders(library: OrderLibrary, storage: BusStorage<unknown>) {
  const { transaction, nested = fail, insert } = library
  const shipped: string[] = []
  let onCheckOut: MessageHandler<string>['handle']
  const bus = createBus({
    service: `shop${randomUUID().slice(0, 8)}`,
    storage,
    logger: silentLogger,
    handlers: [
      defineHandler({ contract: ship, handle: (id) => void shipped.push(id) }),
      defineHandler<string>({
        contract: checkOut,
        backoff: { initialDelayMs: 1 },
        handle: (id, context) => onCheckOut(id, context),
      }),
    ],
  })
  await bus.start()
  const send = async (id: string, handle: unknown) => {
    await bus.send(ship, id, { transaction: handle })
  }
  const report = async (committed: string[]): Promise<Orders> => {
    await bus.drain()
    return { committed, shipped: shipped.splice(0).sort() }
  }
  const ifCommitted = (id: string, work: Work) =>
    transaction(work).then(
      () => report([id]),
      () => report([]),
    )
  /** Takes more round trips than a send needs, and then fails. */
  const failSlowly: Work = async (inner) => {
    for (let trip = 0; trip < 12; trip += 1) await insert(inner, randomUUID())
    await fail()
  }

  return {
    [Symbol.asyncDispose]: () => bus[Symbol.asyncDispose](),

    /** A branch of a failed transaction sends while its connection serves the next one. */
    async sendAfterRollback() {
      const next = Promise.withResolvers<undefined>()
      let late: Promise<unknown> | undefined
      await transaction((handle) => {
        late = next.promise.then(() => send('late', handle)).catch(ignore)
        return fail()
      }).catch(ignore)
      return ifCommitted('next', async (handle) => {
        next.resolve(undefined)
        await late
        await send('next', handle)
      })
    },

    /** A branch of a failed savepoint sends while the outer transaction goes on. */
    sendAfterSavepoint: () =>
      ifCommitted('outer', async (outer) => {
        const next = Promise.withResolvers<undefined>()
        let late: Promise<unknown> | undefined
        await nested(outer, (inner) => {
          late = next.promise.then(() => send('late', inner)).catch(ignore)
          return fail()
        }).catch(ignore)
        next.resolve(undefined)
        await late
        await send('outer', outer)
      }),

    /** The send begins while the savepoint of another branch is open, which then fails. */
    sendBesideSavepoint: () =>
      ifCommitted('beside', async (outer) => {
        const opened = Promise.withResolvers<undefined>()
        const bonus = nested(outer, (inner) => (opened.resolve(undefined), failSlowly(inner))).catch(ignore)
        await opened.promise.then(() => send('beside', outer)).finally(() => bonus)
      }),

    /** The savepoint of another branch begins while the send is under way, and then fails. */
    sendBeforeSavepoint: () =>
      ifCommitted('before', async (outer) => {
        const sending = send('before', outer)
        const bonus = nested(outer, failSlowly).catch(ignore)
        await sending.finally(() => bonus)
      }),

    /** Two savepoints begin together. One sends, and the other fails. */
    sendInSiblingSavepoint: () =>
      ifCommitted('sibling', async (outer) => {
        const bonus = nested(outer, failSlowly).catch(ignore)
        await nested(outer, (inner) => send('sibling', inner)).finally(() => bonus)
      }),

    /** Two savepoints send with the handle of the outer transaction, one after the other. The first fails. */
    sendWithOuterHandle: () =>
      ifCommitted('kept', async (outer) => {
        await nested(outer, () => send('undone', outer).then(fail)).catch(ignore)
        await nested(outer, () => send('kept', outer))
      }),

    /**
     * A handler repeats a transaction or savepoint that was rolled back, makes an equal send in a further transaction, and
     * then fails. Its retry does the same without a rollback.
     */
    async repeatInHandler(what: 'transaction' | 'savepoint') {
      onCheckOut = async (id, context) => {
        const write = async (handle: unknown) => {
          await bus.send(ship, id, { from: context, transaction: handle })
        }
        const writeAndFail: Work = (handle) => write(handle).then(fail)
        const isFirst = context.attempt === 1
        if (isFirst && what === 'transaction') await transaction(writeAndFail).catch(ignore)
        await transaction(async (outer) => {
          if (isFirst && what === 'savepoint') await nested(outer, writeAndFail).catch(ignore)
          await write(outer)
        })
        await transaction(write)
        if (isFirst) throw new Error('the mail server is down')
      }
      const { id } = await bus.send(checkOut, 'twice')
      await bus.jobOf(checkOut, id).wait({ timeoutMs: 30_000 })
      return report(['twice', 'twice'])
    },
  }
}
