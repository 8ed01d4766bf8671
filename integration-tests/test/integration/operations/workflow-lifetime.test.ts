import { describe, expect, it, jest } from '@jest/globals'
import { createBus, sendSignal } from '@litebus/bus'
import { reject, silentLogger } from '@litebus/core'
import { manualClock } from '@litebus/conformance'
import { memoryStorage } from '@litebus/storage-memory'
import {
  by,
  child,
  hour,
  note,
  open,
  parent,
  succeeded,
  workflow,
  type Flow,
} from '../../../support/storages/workflow-service.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'
import { operatorOf } from '../../../support/workflows/operator.ts'
import { sentencesOf } from '../../../support/operations/notes.ts'

/** Its cleanup takes an hour. With 1, it waits for another job of its kind. */
const rental: Flow = async ({ run, sleep }, n) => {
  try {
    await (n === 1 ? run('part', parent, 2) : sleep('rent', 9 * hour))
  } finally {
    await sleep('return', hour, { mustFinish: true })
  }
}
const cleaning = workflow(rental, { onCancel: 'throw' })
const cancelled = { state: 'cancelled' }

describe.each(storageKinds)('an operator of workflows in %s', (kind) => {
  it('stores a cancellation, and sees the cleanup and the aborted step', async () => {
    await using service = await open(kind, cleaning)
    const { bus, operations } = service
    const sent = await service.start(2)
    const { id } = sent
    const action = { action: 'cancel', ids: [id] } as const
    expect(await operations.preview(action)).toMatchObject({
      effects: { cleaningUp: { selected: 1 } },
      choices: [{ name: 'noCleanup', fields: { cleanup: false } }],
    })
    expect(await service.act(action)).toMatchObject({ count: 1, effects: { cleaningUp: { selected: 1 } } })
    await bus.runUntilIdle()
    expect(await operations.message('inbox', id)).toMatchObject({
      isCleaningUp: true,
      steps: [
        { state: 'abandoned', text: 'aborted by the cancellation of its job' },
        { name: 'return', state: 'waiting' },
      ],
    })
    await bus.advance(hour)
    expect(await sent.status()).toEqual(cancelled)
  })

  it('sets a whole family aside without cleanup, so that a redrive continues it', async () => {
    await using service = await open(kind, cleaning)
    const sent = await service.start(1)
    const { id } = sent
    const result = await service.act({ action: 'cancel', ids: [id], cleanup: false })
    expect([result.effects, await service.unfinished()]).toEqual([
      { cancelled: { selected: 1, relatives: 1 } },
      0,
    ])
    await service.redrive(parent.name)
    await service.bus.advance(12 * hour)
    expect(await sent.status()).toEqual(succeeded(undefined))
  })

  it('frees a cancelled parent from a child whose cleanup hangs', async () => {
    const flow: Flow = async (context, n) => {
      await rental(context, n).finally(
        () => n === 2 && context.sleep('hang', 999 * hour, { mustFinish: true }),
      )
    }
    await using service = await open(kind, workflow(flow, { onCancel: 'throw' }))
    const job = await service.start(1)
    await service.act({ action: 'cancel', ids: [job.id] })
    await service.bus.advance(3 * hour)
    expect(await job.status()).toEqual({ state: 'waiting' })
    const ids = (await job.steps()).flatMap(({ children = [] }) => children)
    await service.act({ action: 'cancel', ids, cleanup: false })
    await service.bus.advance(2 * hour)
    expect(await job.status()).toEqual(cancelled)
  })

  it('lets the child of a workflow that is set aside clean up', async () => {
    await using service = await open(kind, cleaning)
    const [inner, { inbox }] = [await service.start(2), service.bus.storage]
    await service.bus.send(child, 0)
    const [leased] = (await inbox.lease({ owner: 'w', limit: 1, leaseMs: hour, maxAttempts: 3 })).envelopes
    if (leased === undefined) throw new Error('expected a lease')
    await inbox.steps.save(leased.lease, {
      name: 'a',
      kind: 'children',
      position: 1,
      startedAt: 0,
      children: [inner.id],
    })
    await service.act({ action: 'cancel', ids: [leased.lease.id] })
    expect(await service.operations.message('inbox', inner.id)).toMatchObject({ isCleaningUp: true })
  })

  it('removes a cancellation and reopens signals with a rerun from a step', async () => {
    const flow: Flow = async ({ receive, sleep, step }) => {
      const answer = await receive('answer', note, { timeoutMs: hour, last: true })
      await sleep('rent', hour).catch(() =>
        step('undo', () => reject({ code: 'BROKEN' }), { mustFinish: true }),
      )
      return answer
    }
    await using service = await open(kind, workflow(flow, { onCancel: 'throw' }))
    const { bus } = service
    const sent = await service.start()
    const { id } = sent
    const send = () => sendSignal(bus, note, 'yes', { job: parent, id, keepIfFailed: true })
    await bus.advance(hour)
    await sent.cancel()
    await bus.runUntilIdle()
    expect([(await sent.status()).state, await send()]).toEqual(['failed', 'alreadyEnded'])
    await operatorOf(bus.storage).stepReruns.act({ ids: [id], fromStep: 'answer' }, by)
    expect(await send()).toBe('sent')
    await bus.advance(2 * hour)
    expect(await sent.status()).toEqual(succeeded({ state: 'received', payload: 'yes' }))
  })

  it('keeps the revision in a rerun from a step, and starts a whole rerun afresh', async () => {
    await using service = await open(
      kind,
      workflow(({ step }) => step('a', () => 1), { revision: 2 }),
    )
    const { storage } = service.bus
    const [partly, wholly] = [await service.start(1), await service.start(2)]
    const { stepReruns, reruns } = operatorOf(storage)
    await stepReruns.act({ ids: [partly.id], fromStep: 'a' }, by)
    await reruns.act({ ids: [wholly.id], sends: [] }, by)
    const { envelopes } = await storage.inbox.lease({ owner: 'w', limit: 2, leaseMs: hour, maxAttempts: 3 })
    const lifetime = storage.inbox.steps.workflows.lifetime
    expect(await Promise.all(envelopes.map(async ({ lease }) => lifetime.open(lease)))).toMatchObject([
      { isWorkflow: true, revision: 2, isRepaired: true },
      { isWorkflow: false, revision: 1, isRepaired: false, steps: [] },
    ])
  })

  it('records a correction, which keeps the steps, and has the payload accepted anew', async () => {
    await using service = await open(kind, cleaning)
    const { inbox } = service.bus.storage
    const lifetime = inbox.steps.workflows.lifetime
    const leaseOne = async () => {
      const [leased] = (await inbox.lease({ owner: 'w', limit: 1, leaseMs: hour, maxAttempts: 3 })).envelopes
      if (leased === undefined) throw new Error('expected a lease')
      return leased.lease
    }
    const { id } = await service.bus.send(parent, 2)
    const lease = await leaseOne()
    const step = {
      name: 'a',
      kind: 'step',
      position: 1,
      startedAt: 1,
      endedAt: 2,
      writer: 'resumable',
    } as const
    await lifetime.open(lease, { terms: { revision: 2 }, accepted: { version: 1, value: '2' } })
    await inbox.steps.save(lease, step)
    await inbox.release([lease])
    const notes = sentencesOf(await service.act({ action: 'correct', id, body: '3' }))
    expect(notes).toContainEqual(expect.stringContaining('Finished steps that stay as they are: "a" (1)'))
    expect(await lifetime.open(await leaseOne())).toMatchObject({
      revision: 2,
      isRepaired: true,
      accepted: { version: 0 },
      steps: [step],
    })
  })

  it.each([
    [undefined, 1],
    ['holdKey', 0],
  ] as const)(
    'with onWait %s hears %i times of a message behind a sleeping workflow',
    async (onWait, times) => {
      await using service = await open(kind, workflow(rental, onWait && { onWait }))
      const job = await service.start(2, { orderingKey: 'order 1' })
      const problems = async () =>
        (await service.operations.doctor()).filter(({ remedy }) => remedy.includes('onWait'))
      expect(await problems()).toEqual([])
      const { id } = await service.bus.send(note, 'cancelled', { orderingKey: 'order 1' })
      await service.bus.runUntilIdle()
      const problem = expect.stringMatching(`${id}.*behind the workflow ${job.id}.*sleeps`)
      expect(await problems()).toMatchObject(Array.from({ length: times }, () => ({ problem })))
    },
  )
})

it('a running bus logs once that a message waits behind a workflow without onWait', async () => {
  const warn = jest.fn<(text: string, fields?: object) => void>()
  const clock = manualClock()
  await using bus = createBus({
    storage: memoryStorage({ clock }),
    clock,
    handlers: [workflow(rental)],
    logger: { ...silentLogger, warn },
  })
  await bus.start()
  await bus.send(parent, 2, { orderingKey: 'order 1' })
  const { id } = await bus.send(parent, 3, { orderingKey: 'order 1' })
  for (let survey = 0; survey < 4; survey += 1) await clock.advance(30_000)
  expect(warn.mock.calls.filter(([text]) => text.includes('onWait'))).toEqual([
    [expect.any(String), expect.objectContaining({ contractName: parent.name, waitingMessageId: id })],
  ])
})
