import { describe, expect, it } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, reject } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { by } from '../../../support/operations/in-memory.ts'
import { operatedBus } from '../../../support/operations/operated-bus.ts'
import { encryption } from '../../../support/payloads/keys.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'
import { signalsOf } from '../../../support/operations/one-action.ts'
import { textOf } from '../../../support/operations/notes.ts'

const hour = 3_600_000
const order = defineJob<string, unknown>({ name: 'order', version: 1 })
const pack = defineJob<number, number>({ name: 'pack', version: 1 })
const paid = defineContract<string>({ name: 'paid', version: 1 })
const fail = (): never => {
  throw new Error('secret refused')
}
const handlers = [
  defineHandler({ contract: pack, handle: (n) => n || reject({ code: 'EMPTY' }) }),
  defineWorkflow({
    contract: order,
    onCancel: 'stop',
    async handle(way, { step, sleep, receive, run, runAll }) {
      await Promise.race([sleep('lost race', hour), step('load', () => 'secret')])
      if (way === 'sleep') return sleep(way, 9 * hour)
      if (way === 'signal') return receive(way, paid, { timeoutMs: 9 * hour })
      if (way === 'children') return run(way, pack, 1, { afterMs: 9 * hour })
      if (way === 'mixed') return runAll(way, pack, [1, 0])
      if (way === 'refunded')
        return step(way, fail, { maxAttempts: 1 }).finally(() => step('refund', () => 1))
      return step(way, fail, { maxAttempts: way === 'retry' ? 3 : 1 })
    },
  }),
]

describe.each(storageKinds)('in %s', (kind) => {
  const open = () => operatedBus(kind, { handlers, encryption })

  it('lists, counts and cancels workflows by their current step', async () => {
    await using bus = await open()
    const ways = ['sleep', 'sleep', 'signal', 'children']
    for (const way of [...ways, 'failed', 'mixed']) await bus.send(order, way)
    await bus.runUntilIdle()
    await bus.announce()
    const { items } = await bus.operations.messages({ contract: 'order' })
    expect(items.map(({ message }) => message.step)).toMatchObject(
      ways.map((way) => ({ name: way, activity: way })),
    )
    expect(items.at(-1)?.reason).toEqual({
      code: 'delayed',
      text: 'Its step "children" waits for child jobs.',
    })
    const steps = createOperations(bus.options)
    expect(await steps.counts('step')).toMatchObject([
      { name: 'sleep', count: 2 },
      { count: 1 },
      { count: 1 },
    ])
    expect(await steps.counts('step', { state: 'parked' })).toEqual([{ name: 'failed', count: 1 }])
    expect(await steps.counts('step', { state: 'succeeded' })).toEqual([])
    expect((await bus.operations.messages({ axis: 'outbox', step: 'sleep' })).items).toEqual([])
    expect(textOf(await bus.operations.preview({ action: 'runNow', step: 'sleep' }))).toContain(
      'does not end a sleep',
    )
    expect(await bus.operations.act({ action: 'cancel', step: 'sleep' }, by)).toMatchObject({ count: 2 })
  })

  it('shows the attempts and the error of a step, and keeps texts and values from a viewer', async () => {
    await using bus = await open()
    const { id } = await bus.send(order, 'retry')
    const last = async () =>
      (await bus.operations.message('inbox', id))?.steps?.find(({ name }) => name === 'retry')
    await bus.runUntilIdle()
    expect(await last()).toMatchObject({ state: 'waiting', error: 'secret refused' })
    await bus.advance(hour / 2)
    expect(await last()).toMatchObject({
      state: 'failed',
      error: 'Error: secret refused',
      attempts: [{}, {}, {}],
    })
    expect(await createOperations(bus.options).stepValues(id)).toContainEqual({
      step: 'load',
      text: '"secret"',
    })
    const viewer = { ...bus.options, hideErrorTexts: true }
    expect(JSON.stringify(await createOperations(viewer).message('inbox', id))).not.toContain('secret')
    await expect(createOperations(viewer).stepValues(id)).rejects.toThrow('permission for payloads')
  })

  it.each([
    ['keeps the errors of a step that has succeeded later', {}, ['secret 1', 'secret 2', undefined]],
    ['stores no error of a retried step with keepErrorText: false', { keepErrorText: false }, []],
  ])('%s', async (_, worker, errors) => {
    const flaky = defineWorkflow({
      contract: order,
      onCancel: 'stop',
      async handle(_, { step, sleep }) {
        await step('call', ({ attempt }) => {
          if (attempt < 3) throw new Error(`secret ${attempt}`)
        })
        await sleep('later', 9 * hour)
      },
    })
    await using bus = await operatedBus(kind, { handlers: [flaky], encryption, worker })
    const { id } = await bus.send(order, 'a')
    const shown = async (options = {}) =>
      (await createOperations({ ...bus.options, ...options }).message('inbox', id))?.steps?.[0]
    await bus.runUntilIdle()
    expect((await shown())?.error).toBe(errors[0])
    await bus.advance(hour)

    const step = await shown()
    expect(step?.state).toBe('finished')
    expect(step?.attempts?.map(({ error }) => error)).toEqual([0, 1, 2].map((at) => errors[at]))
    expect(JSON.stringify(await shown({ hideErrorTexts: true }))).not.toContain('secret')
    expect(JSON.stringify(await bus.storage.inbox.steps.read(id))).not.toContain('secret')
  })

  it('advises a redrive only if that would repeat the failed step', async () => {
    await using bus = await open()
    for (const way of ['failed', 'refunded']) await bus.send(order, way)
    await bus.runUntilIdle()
    const { items } = await bus.operations.messages({ state: 'parked' })
    expect(items.map(({ reason }) => reason?.text)).toEqual([
      expect.stringMatching(/step "failed" .*then redrive it/u),
      expect.stringMatching(/step "refunded" .*choose the step from which to rerun it/u),
    ])
  })

  it('lists and erases a waiting workflow by a key that only its steps need', async () => {
    await using bus = await open()
    const id = crypto.randomUUID()
    await bus.storage.inbox.append([
      { id, contractName: 'order', contractVersion: 1, body: Buffer.from('"sleep"') },
    ])
    await bus.runUntilIdle()
    const needing = async (encryptionKey: string) => (await bus.operations.messages({ encryptionKey })).items
    expect([await needing('k1'), await needing('k2')]).toMatchObject([[{ message: { id } }], []])
    await bus.operations.erase({ encryptionKey: 'k1', cancelUnfinished: true }, by)
    expect(await bus.storage.inbox.steps.read(id)).toEqual([])
  })

  it('shows the failed children of a finished step first', async () => {
    await using bus = await open()
    const { id } = await bus.send(order, 'mixed')
    await bus.runUntilIdle()
    expect(
      (await bus.operations.message('inbox', id))?.steps?.find(({ name }) => name === 'mixed'),
    ).toMatchObject({
      text: 'finished; 1 of 2 child jobs failed',
      children: [{ state: 'parked' }, { state: 'succeeded' }],
    })
  })

  it("delivers an operator's signal once, and audits it without its payload", async () => {
    await using bus = await open()
    const { id } = await bus.send(order, 'signal')
    await bus.runUntilIdle()
    const request = { id, signal: 'paid', body: '"secret"' }
    const signals = signalsOf({ ...bus.options, contracts: [paid] })
    const withoutKey = { ...bus.options }
    delete withoutKey.encryption
    await expect(signals.act({ ...request, signal: 'payed' }, by)).rejects.toThrow('found none')
    await expect(signals.act({ ...request, body: '{' }, by)).rejects.toThrow(/paid/u)
    await expect(signalsOf(bus.options).act(request, by)).rejects.toThrow('expected the version')
    await expect(signalsOf(withoutKey).act({ ...request, version: 1 }, by)).rejects.toThrow('encryption key')
    expect([await signals.act(request, by), await signals.act(request, by)]).toMatchObject([
      { count: 1 },
      { count: 0 },
    ])
    await bus.runUntilIdle()
    expect(await bus.jobOf(order, id).status()).toMatchObject({ result: { payload: 'secret' } })
    expect((await bus.operations.auditTrail({ action: 'signal' })).items).toMatchObject([
      { ...by, messageIds: [id], subject: 'signal "paid", step "signal"' },
    ])
  })
})
