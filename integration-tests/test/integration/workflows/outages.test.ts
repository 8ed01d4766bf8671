import { randomUUID } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { describe, expect, it, jest } from '@jest/globals'
import { createBus, sendSignal, type MessageBus } from '@litebus/bus'
import { defineContract, defineHandler, postpone, silentLogger as logger, systemClock } from '@litebus/core'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { child, hour, note, parent, succeeded, workflow } from '../../../support/storages/workflow-service.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const paid = defineContract<string>({ name: 'paid', version: 1, receiver: 'shop' })
const withdrawn = defineContract<string>({ name: 'withdrawn', version: 1 })
/** Work that takes longer than an overdue workflow needs to time out. */
const slowly = <T>(value: T) => setTimeout(300, value)
const passingOn = defineHandler({
  contract: paid,
  group: 'payments',
  async handle(id, context) {
    await sendSignal(context, note, await slowly('paid'), { job: parent, id })
  },
})

describe.each(storageKinds)('a workflow in %s', (kind) => {
  /** Starts two jobs, and stops the service for three hours. */
  async function arrange(
    handle: Parameters<typeof workflow>[0],
    { hasBroker = false, warn = jest.fn(), terms = {} } = {},
  ) {
    const scope = new AsyncDisposableStack()
    const data = scope.use(await testStorage(kind, 'shop'))
    const broker = memoryBroker()
    const waiting = defineHandler({ contract: child, handle: () => postpone({ afterMs: hour }) })
    let restarted: Pick<MessageBus<unknown>, 'jobOf'> | undefined
    let blocker: Promise<void> | undefined
    const cancelling = defineHandler({
      contract: withdrawn,
      group: 'payments',
      async handle(id) {
        await (blocker ?? restarted?.jobOf(parent, await slowly(id)).cancel())
      },
    })
    const open = (options: object) =>
      scope.use(
        createBus({
          service: 'shop',
          storage: data.open(),
          handlers: [workflow(handle, terms), passingOn, cancelling, waiting],
          logger: { ...logger, warn },
          ...(hasBroker && { transport: memoryTransport({ broker }) }),
          ...options,
        }),
      )
    const first = open({})
    const ids = [(await first.send(parent, 1)).id, (await first.send(parent, 2)).id]
    await first.drain()
    await first.stop()
    return Object.assign(scope, {
      async payFirst() {
        const other = scope.use(await testStorage('memory', 'billing'))
        const sender = open(
          hasBroker
            ? { service: 'billing', storage: other.open(), handlers: [], sends: [paid] }
            : { sendOnly: true },
        )
        await sender.send(paid, String(ids[0]))
        if (hasBroker) await sender.drain()
      },
      withdrawFirst: () => open({ sendOnly: true }).send(withdrawn, String(ids[0])),
      /** Stores a message whose handler ends only after `promise`. */
      async blockUntil(promise: Promise<void>) {
        blocker = promise
        await open({ sendOnly: true }).send(withdrawn, randomUUID())
      },
      async restart() {
        const web = open({ sendOnly: true })
        await web.start()
        await web.storage.operations.work.changeMessages(
          { action: 'runNow', axis: 'inbox', filter: {} },
          { actor: 'test', reason: 'time has passed', subject: '' },
          { limit: 10 },
        )
        const bus = open({
          clock: { ...systemClock, now: () => Date.now() + 3 * hour },
          handlers: [
            workflow(handle, terms),
            passingOn,
            cancelling,
            defineHandler({ contract: child, handle: slowly }),
          ],
        })
        restarted = bus
        await bus.drain()
        return Promise.all(ids.map((id) => bus.jobOf(parent, id).status()))
      },
    })
  }

  it.each([true, false])(
    'gets an answer that came in time during an outage; by a broker: %s',
    async (hasBroker) => {
      await using service = await arrange(
        async ({ receive }) => (await receive('payment', note, { timeoutMs: hour })).state,
        { hasBroker },
      )
      await service.payFirst()
      expect(await service.restart()).toEqual([succeeded('received'), succeeded('timedOut')])
    },
  )

  it.each(['stop', 'throw'])(
    'does not wake from a sleep before an event has cancelled it in time; onCancel: %s',
    async (onCancel) => {
      const mailed: number[] = []
      await using service = await arrange(
        async ({ sleep, step }, n) => {
          await sleep('wait', hour)
          return step('mail', () => mailed.push(n))
        },
        { terms: { onCancel } },
      )
      await service.withdrawFirst()
      expect(await service.restart()).toMatchObject([{ state: 'cancelled' }, succeeded(1)])
      expect(mailed).toEqual([2])
    },
  )

  it('wakes from a sleep without waiting for the backlog if it cannot be cancelled', async () => {
    const woken = Promise.withResolvers<void>()
    await using service = await arrange(
      ({ sleep, step }) =>
        sleep('wait', hour).then(() =>
          step('mail', () => {
            woken.resolve()
          }),
        ),
      { terms: { onCancel: undefined } },
    )
    await service.blockUntil(woken.promise)
    expect(await service.restart()).toMatchObject([{ state: 'succeeded' }, { state: 'succeeded' }])
  })

  it('lets a child run that was due before its timeout', async () => {
    await using service = await arrange(
      async ({ run }) => (await run('child', child, 1, { timeoutMs: 2 * hour })).state,
    )
    expect(await service.restart()).toEqual([succeeded('succeeded'), succeeded('succeeded')])
  })

  it('keeps the winner of a race through an outage', async () => {
    await using service = await arrange(({ sleep, step }) =>
      Promise.race([
        sleep('deadline', 2 * hour).then(() => 'refunded'),
        sleep('settle', hour)
          .then(() => step('label', () => slowly(1)))
          .then(() => step('ship', () => 'shipped')),
      ]),
    )
    expect(await service.restart()).toEqual([succeeded('shipped'), succeeded('shipped')])
  })

  it.each(['step', 'child'])('warns of a %s that its end drops', async (name) => {
    const warn = jest.fn()
    await using service = await arrange(
      ({ step, run }) => {
        const refund = async () =>
          name === 'step' ? step(name, () => postpone({ afterMs: hour })) : run(name, child, 1)
        return Promise.race([step('charge', () => 1).then(refund), Promise.resolve('done')])
      },
      { warn },
    )
    expect(await service.restart()).toEqual([succeeded('done'), succeeded('done')])
    expect(warn).toHaveBeenCalledWith(
      expect.stringContaining('will not run'),
      expect.objectContaining({ step: name }),
    )
  })
})
