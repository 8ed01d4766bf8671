import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow, sendSignal } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, reject, silentLogger } from '@litebus/core'
import { createOperations, type MessageSelection } from '@litebus/operations'
import { followMessage, messageOutcomes } from '@litebus/operations/internal'
import { memoryStorage } from '@litebus/storage-memory'
import { by } from '../../../support/operations/in-memory.ts'
import { operatedBus } from '../../../support/operations/operated-bus.ts'
import { eventually } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import { rerunsOf } from '../../../support/operations/one-action.ts'
import { textOf } from '../../../support/operations/notes.ts'

/** A test bus also records each message in its outbox. */
const isInInbox = ({ axis }: { axis: string }) => axis === 'inbox'
const hour = 3_600_000
const order = defineJob<string, unknown>({ name: 'order', version: 1 })
const [paid, hold, release] = [
  defineContract<null>({ name: 'paid', version: 1 }),
  defineContract<null>({ name: 'hold', version: 1 }),
  defineContract<null>({ name: 'release', version: 1 }),
]

/** An order with `refused` in its name fails to charge. `stepIds` has the id that each step got last. */
function shop(options: { name?: string; group?: string } = {}) {
  const stepIds: Record<string, string> = {}
  const workflow = defineWorkflow({
    contract: order,
    onCancel: 'throw',
    ...options,
    async handle(name, { step, transactionalStep, receive }) {
      const charge = ({ stepId }: { stepId: string }) => {
        stepIds['charge'] = stepId
        return name.includes('refused') ? reject({ code: 'DOWN' }) : 'charged'
      }
      await step('reserve', async ({ stepId, send }) => {
        stepIds['reserve'] = stepId
        await send(hold, null)
      })
      try {
        if (name.includes('waits')) await receive('payment', paid, { timeoutMs: hour })
        return await (name.includes('booking') ? transactionalStep : step)('charge', charge, {
          mustFinish: true,
        })
      } catch (error) {
        await step('free', ({ send }) => send(release, null).then(() => null), { mustFinish: true })
        if (name.includes('caught')) return 'failed'
        throw error
      }
    },
  })
  const others = [hold, release].map((contract) => defineHandler({ contract, handle: () => undefined }))
  return { stepIds, handlers: [workflow, ...others] }
}

describe.each(storageKinds)('in %s', (kind) => {
  it('gives each ended job one outcome, selects by it, and keeps the states', async () => {
    await using bus = await operatedBus(kind, { handlers: shop().handlers })
    const { operations } = bus
    const send = async (name: string) => (await bus.send(order, name, { idempotency: { key: name } })).id
    await send('plain')
    await send('refused')
    await send('waits on')
    const ids = [await send('waits'), await send('waits, paid'), await send('waits, refused')]
    await bus.runUntilIdle()
    for (const id of ids.slice(1)) await sendSignal(bus, paid, null, { job: order, id })
    ids.push(await send('unstarted'))
    const notes = textOf(await operations.act({ action: 'cancel', ids }, by))
    expect(notes).toMatch(/unread signals that can still have an effect: "paid" \(2\)/u)
    expect(notes).toContain('refuses all signals until it is redriven')
    await bus.runUntilIdle()

    const list = async (selection: MessageSelection) =>
      (await operations.messages({ contract: 'order', ...selection })).items.map(({ message }) => message)
    const keys = async (selection: MessageSelection) =>
      (await list(selection)).map((one) => one.idempotencyKey).sort()
    const expected = {
      succeeded: ['plain'],
      failed: ['refused'],
      cancelled: ['unstarted', 'waits'],
      succeededAfterCancel: ['waits, paid'],
      failedAfterCancel: ['waits, refused'],
    }
    for (const outcome of messageOutcomes) {
      expect(await keys({ outcome })).toEqual(expected[outcome])
      for (const key of expected[outcome])
        expect((await operations.find(key)).items.filter(isInInbox)).toMatchObject([{ outcome }])
    }
    expect(await list({})).toEqual([expect.not.objectContaining({ outcome: expect.anything() })])
    expect(await keys({ state: 'succeeded' })).toEqual(['plain', 'waits', 'waits, paid'])
    expect(await keys({ why: 'cancelled' })).toEqual(['unstarted'])
    expect(await keys({ outcome: 'cancelled', state: 'succeeded' })).toEqual(['waits'])
    expect(await keys({ outcome: 'cancelled', payload: { field: '', equals: 'waits' } })).toEqual(['waits'])
    expect(await operations.counts('contract', { outcome: 'cancelled' })).toEqual([
      { name: 'order', count: 2 },
    ])
    expect(await operations.preview({ action: 'cancel', outcome: 'cancelled' })).toMatchObject({ count: 0 })
    expect(await operations.act({ action: 'purge', outcome: 'cancelled' }, by)).toMatchObject({ count: 2 })
    expect(await keys({ state: 'succeeded' })).toEqual(['plain', 'waits, paid'])
    expect(await keys({ state: 'parked' })).toEqual(['refused', 'waits, refused'])
  })

  it('finds jobs by their idempotency key in every tenant and group, also one that is stored as a digest', async () => {
    await using bus = await operatedBus(kind, { handlers: shop({ group: 'sales' }).handlers })
    const send = async (key: string, tenantId?: string) =>
      (await bus.send(order, 'plain', { idempotency: { key }, ...(tenantId && { tenantId }) })).id
    const long = 'k'.repeat(255)
    for (const tenant of [undefined, 'acme', 'zenith']) await send('order:7', tenant)
    await send('order:70', 'other')
    await send(long)
    const first = await bus.operations.find(' order:7\r', { limit: 2 })
    const second = await bus.operations.find(' order:7\r', { after: first.next })
    expect([...first.items, ...second.items].map(({ tenantId }) => tenantId)).toEqual([
      'zenith',
      'acme',
      undefined,
    ])
    expect((await bus.operations.find(long)).items).toHaveLength(1)
    expect((await bus.operations.find('order:7', { by: ['orderingKey'] })).items).toEqual([])
    await bus.runUntilIdle()
    const { steps } = await followMessage({ shop: bus.operations }, 'order:70')
    expect(
      steps
        .map(({ message }) => message)
        .filter(isInInbox)
        .map(({ contractName }) => contractName),
    ).toEqual(['order', 'hold'])
  })

  it.each(['plain', 'refused'])(
    'shows the stepIds that the order "%s" got, also after reruns',
    async (name) => {
      const { stepIds, handlers } = shop({ group: 'sales' })
      await using bus = await operatedBus(kind, { handlers })
      const { id } = await bus.send(order, name)
      const newest = async () => (await bus.operations.message('inbox', id))?.job?.movedTo ?? id
      const shown = async () => {
        await bus.runUntilIdle()
        const { steps = [] } = (await bus.operations.message('inbox', await newest())) ?? {}
        return Object.fromEntries(steps.map((step) => [step.name, step.stepId]))
      }
      const original = await shown()
      expect(original).toMatchObject(stepIds)
      await rerunsOf(bus.options).act({ ids: [id], fromStep: 'charge', renew: ['charge'], sends: [] }, by)
      expect(await shown()).toMatchObject(stepIds)
      expect(stepIds['reserve']).toBe(original['reserve'])
      expect(stepIds['charge']).not.toBe(original['charge'])
    },
  )

  it('warns of a failed step that would get a new stepId, unless it was rolled back or is kept', async () => {
    await using bus = await operatedBus(kind, { handlers: shop().handlers })
    const send = async (name: string) => [(await bus.send(order, name)).id]
    const [refused, booking, caught] = [
      await send('refused'),
      await send('refused booking'),
      await send('refused, caught'),
    ]
    await bus.runUntilIdle()
    const warning = /^Warning: .* get a new stepId: "charge" \(1\)\./mu
    const planOf = async (request: object) =>
      textOf(
        await rerunsOf(bus.options).preview({
          fromStep: 'reserve',
          renew: ['reserve', 'charge'],
          ids: refused,
          ...request,
        }),
      )
    expect(await planOf({})).toMatch(warning)
    expect(await planOf({ ids: caught })).toMatch(warning)
    for (const request of [{ ids: booking }, { renew: ['reserve'] }, { keepSteps: ['charge'] }])
      expect(await planOf(request)).not.toMatch(warning)
    expect((await bus.reruns.preview({ ids: caught, renew: true, sends: [] })).refusal).toBeDefined()
  })

  it('warns of a step that an earlier rerun has deleted, if it would get a new stepId too', async () => {
    await using bus = await operatedBus(kind, { handlers: shop().handlers })
    const ids = [(await bus.send(order, 'refused')).id]
    await bus.runUntilIdle()
    const reruns = rerunsOf(bus.options)
    await reruns.act({ ids, fromStep: 'charge' }, by)
    const planOf = async (isRenewed: boolean) =>
      textOf(
        await reruns.preview({ ids, fromStep: 'reserve', renew: isRenewed ? ['charge'] : [], again: true }),
      )
    const warning = /^Warning: steps that an earlier rerun has deleted.*"charge" \(1\)/mu
    expect(await planOf(true)).toMatch(warning)
    expect(await planOf(false)).not.toMatch(warning)
  })

  it('names the contracts that a repeated compensation could not send, and renews no step without a choice of sends', async () => {
    await using bus = await operatedBus(kind, { handlers: shop().handlers })
    const { id } = await bus.send(order, 'refused')
    await bus.runUntilIdle()
    const reruns = rerunsOf(bus.options)
    const request = { ids: [id], fromStep: 'reserve', renew: ['reserve'], again: true }
    const planOf = async (more: object) => textOf(await reruns.preview({ ...request, ...more }))
    expect(await planOf({ sends: ['hold'] })).toMatch(
      /^Warning: .*withheld.*"free" \(1\).*sent before: release\./mu,
    )
    for (const more of [{ sends: ['hold', 'release'] }, { sends: ['hold'], keepSteps: ['free'] }])
      expect(await planOf(more)).not.toContain('withholds')
    await expect(reruns.act(request, by)).rejects.toThrow('Which follow-ups should be sent again?')
    await expect(reruns.act({ ...request, sends: [], keepSteps: ['fre'] }, by)).rejects.toThrow(
      'has a step "fre" to keep',
    )
  })
})

it('takes the name of a handler from the running instances, and says when it has to assume it', async () => {
  const { stepIds, handlers } = shop({ name: 'ordering' })
  const storage = memoryStorage()
  await using bus = createBus({ storage, handlers, logger: silentLogger })
  await bus.start()
  const { id } = await bus.send(order, 'plain')
  await bus.jobOf(order, id).wait({ timeoutMs: 60_000 })
  const operations = createOperations({ storage })
  const details = await operations.message('inbox', id)
  expect(details?.steps).toMatchObject([{ stepId: stepIds['reserve'] }, { stepId: stepIds['charge'] }])
  expect(details).not.toHaveProperty('assumesHandlerName')
  const withoutInstances = {
    ...storage,
    operations: { ...storage.operations, instances: () => Promise.resolve([]) },
  }
  expect(await createOperations({ storage: withoutInstances }).message('inbox', id)).toMatchObject({
    assumesHandlerName: true,
  })
})

it.each(storageKinds)(
  'in %s, the plan to cancel names a step whose first attempt is running',
  async (kind) => {
    const attempt = Promise.withResolvers<undefined>()
    const workflow = defineWorkflow({
      contract: order,
      onCancel: 'throw',
      handle: (_, { step }) => step('charge', () => attempt.promise, { mustFinish: true }),
    })
    await using tested = await testStorage(kind)
    await using bus = createBus({ storage: tested.open(), handlers: [workflow], logger: silentLogger })
    using scope = new DisposableStack()
    scope.defer(() => {
      attempt.resolve(undefined)
    })
    await bus.start()
    await bus.send(order, 'plain')
    const operations = createOperations({ storage: bus.storage })
    const planOf = async (more: object) =>
      textOf(await operations.preview({ action: 'cancel', contract: 'order', ...more }))
    await eventually(
      async () => {
        expect(await planOf({})).toContain('unfinished steps that can still have an effect: "charge" (1).')
      },
      { expectation: 'the running step' },
    )
    expect(await planOf({ cleanup: false })).toContain(
      'unfinished steps of jobs that run no cleanup: "charge" (1).',
    )
  },
)
