import { describe, expect, it } from '@jest/globals'
import { defineWorkflow, sendSignal } from '@litebus/bus'
import {
  defineBatchHandler,
  defineContract,
  defineHandler,
  defineJob,
  failureOf,
  reject,
} from '@litebus/core'
import { by } from '../../../support/operations/in-memory.ts'
import { operatedBus } from '../../../support/operations/operated-bus.ts'
import { encryption } from '../../../support/payloads/keys.ts'
import { describeSeeds } from '../../../support/random/describe-seeds.ts'
import { fc } from '../../../support/random/fast-check.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'
import { rerunWithoutChoice } from '../../../support/operations/former-reruns.ts'
import { sentencesOf } from '../../../support/operations/notes.ts'

type Bus = Awaited<ReturnType<typeof operatedBus>>
const task = defineJob<number, unknown>({ name: 'task', version: 1 })
const jobOf = (name: string) => defineJob<string, string>({ name, version: 1 })
const followUps = { charge: jobOf('charge'), mail: jobOf('mail') }
const { charge, mail } = followUps
const names = ['charge', 'mail'] as const
const hour = 3_600_000
const nothing = { contract: 'task', sends: [] }
const recording = (seen: string[], group = 'default') =>
  [charge, mail].map((contract) =>
    defineHandler({ contract, group, handle: (text) => (seen.push(text), text) }),
  )

const call = fc.record({
  name: fc.constantFrom(...names),
  way: fc.constantFrom('send', 'keyed', 'unique', 'timer', 'batch', 'bus', 'child'),
  changes: fc.boolean(),
})
const programs = fc.array(
  fc.record({ calls: fc.array(call, { maxLength: 4 }), isSelected: fc.boolean(), failsOnce: fc.boolean() }),
  { minLength: 1, maxLength: 4 },
)

describe.each(storageKinds)('a rerun with sends in %s', (kind) => {
  describeSeeds((seed) => {
    it('runs the messages that its plan has counted, and sends each named follow-up once and no other', () =>
      fc.assert(
        fc.property(programs, fc.subarray([...names]), async (all, sends) => {
          const [seen, ran] = [[] as string[], [] as number[]]
          const textOf = (n: number, index: number, isFixed: boolean): string => [n, index, isFixed].join()
          const workflow = defineWorkflow({
            contract: task,
            async handle(n, { step, run, rerunId }) {
              for (const [index, { name, way, changes }] of all[n]?.calls.entries() ?? []) {
                const [contract, key] = [followUps[name], [n, index].join()]
                const text = textOf(n, index, changes && rerunId !== undefined)
                if (way === 'child') await run(key, contract, text)
                else
                  await step(key, async ({ send, sendBatch, schedule, attempt }) => {
                    // A retry repeats these two by design.
                    if (way === 'bus') return bus.send(contract, text)
                    if (way === 'unique') return send(contract, text, { uniqueKey: key })
                    if (way === 'timer') await schedule(contract, text, { key, afterMs: 1 })
                    else if (way === 'batch') await sendBatch(contract, [{ message: text }])
                    else await send(contract, text, way === 'keyed' ? { sendKey: key } : {})
                    if (all[n]?.failsOnce === true && attempt === 1) throw new Error('busy')
                    return undefined
                  })
              }
              await step('end', () => ran.push(n))
            },
          })
          await using bus: Bus = await operatedBus(kind, { handlers: [workflow, ...recording(seen)] })
          const receipts = await bus.sendBatch(
            task,
            all.map((_, message) => ({ message })),
          )
          await bus.advance(hour)
          seen.length = ran.length = 0
          const request = { ids: receipts.filter((_, n) => all[n]?.isSelected).map(({ id }) => id), sends }
          const plan = await bus.reruns.preview(request)
          await bus.rerun(request)
          await bus.advance(hour)

          const selected = [...all.entries()].filter(([, { isSelected }]) => isSelected)
          const calls = selected.flatMap(([n, one]) =>
            one.calls.map((made, index) => ({ ...made, text: textOf(n, index, made.changes) })),
          )
          const tally = (some: typeof calls) =>
            names
              .map((name) => ({ name, count: some.filter((one) => one.name === name).length }))
              .filter(({ count }) => count > 0)
          expect(plan).toMatchObject({
            count: selected.length,
            sent: tally(calls.filter(({ way }) => way !== 'bus')),
          })
          expect(ran.sort()).toEqual(selected.map(([n]) => n))
          expect(seen.sort()).toEqual(
            calls.filter(({ name }) => sends.includes(name)).map(({ text }) => text),
          )
          expect(
            sentencesOf(await bus.reruns.preview(request)).filter((note) => note.includes('has withheld')),
          ).toEqual(
            tally(calls.filter(({ name }) => !sends.includes(name))).map(
              ({ name, count }) => `An earlier rerun has withheld ${String(count)} of ${name}.`,
            ),
          )
        }),
        { numRuns: kind === 'memory' ? 60 : 6, seed },
      ))
  })

  it('returns the former id of a withheld send, and withholds signals and the cancel of a timer', async () => {
    const [seen, ids, answers] = [[] as string[], [] as string[], [] as string[]]
    const handler = defineHandler({
      contract: task,
      transactional: true,
      async handle(_, context) {
        const { id } = await context.send(charge, 'charge')
        ids.push(id)
        answers.push(
          await sendSignal(context, defineContract({ name: 'go', version: 1 }), 1, { job: charge, id }),
        )
        await context.cancel(mail, { key: context.rerunId ? 'k' : 'wrong' })
      },
    })
    await using bus = await operatedBus(kind, {
      encryption,
      handlers: [handler, ...recording(seen, 'other')],
    })
    const { id } = await bus.deliver(task, 1)
    await bus.schedule(mail, 'reminder', { key: 'k', afterMs: hour })
    await bus.rerun(nothing)
    await bus.advance(2 * hour)
    expect([seen, ids[1], answers]).toEqual([['charge', 'reminder'], ids[0], ['sent', 'alreadySent']])
    const copy = (await bus.operations.message('inbox', id))?.job?.movedTo ?? ''
    expect((await bus.operations.message('inbox', copy))?.rerun).toEqual({
      sends: [],
      withheld: ['charge', 'go', 'mail'].map((name) => ({ name, count: 1 })),
    })
  })

  it('withholds nothing of the new messages in the same batch', async () => {
    const seen: string[] = []
    const contract = defineContract<string>({ name: 'task', version: 1 })
    const handler = defineBatchHandler({
      contract,
      async handle(items) {
        for (const { message } of items) await bus.send(mail, message)
      },
    })
    await using bus: Bus = await operatedBus(kind, { handlers: [handler, ...recording(seen)] })
    await bus.deliver(contract, 'old')
    await bus.reruns.act(nothing, by)
    await bus.deliver(contract, 'new')
    expect(seen).toEqual(['old', 'new'])
  })

  it.each([
    [['b', 'a'], ['b', 'a'], []],
    [['a', 'c'], ['a', 'b'], ['RERUN_CHILD_WITHHELD']],
  ])('answers the withheld children %j only with their own former results', async (fixed, result, codes) => {
    const seen: string[] = []
    const workflow = defineWorkflow({
      contract: task,
      handle: async (_, { runAll, rerunId }) =>
        (await runAll('all', charge, rerunId ? fixed : ['a', 'b'])).map((one) =>
          'result' in one ? one.result : one.state,
        ),
    })
    await using bus = await operatedBus(kind, { encryption, handlers: [workflow, ...recording(seen)] })
    const { id } = await bus.deliver(task, 1)
    await bus.rerun(nothing)
    expect(await bus.jobOf(task, id).status()).toEqual({ state: 'succeeded', result })
    expect([seen.sort(), (await bus.deadLetters()).map(({ code }) => code)]).toEqual([['a', 'b'], codes])
  })

  it.each([
    [[], 'succeeded'],
    [undefined, 'waiting'],
  ])('%j does not let the application cancel a finished job', async (sends, state) => {
    await using bus = await operatedBus(kind, {
      handlers: [defineHandler({ contract: task, handle: (_, { rerunId }) => Boolean(rerunId) })],
    })
    const { id } = await bus.deliver(task, 1)
    const job = bus.jobOf(task, id)
    await (sends ? bus.reruns.act({ contract: 'task', sends }, by) : rerunWithoutChoice(bus.storage, [id]))
    expect([await job.cancel(), (await job.status()).state]).toEqual(['alreadyEnded', state])
    await bus.runUntilIdle()
    expect(await job.status()).toEqual({ state: 'succeeded', result: true })
  })

  it.each([
    [[], false, [1, 2, 3]],
    [undefined, false, [1, 2, 3]],
    [undefined, true, [1, 3, 2]],
  ])(
    '%j keeps the order of a key through a redrive, whose plan warns after a skip (%s)',
    async (sends, skips, order) => {
      const writes: unknown[] = []
      let refused = 0
      await using bus = await operatedBus(kind, {
        handlers: [
          defineHandler({
            contract: task,
            handle: (n) => (n === refused ? reject({ code: 'NO' }) : writes.push(n)),
          }),
          defineHandler({ contract: failureOf(task), handle: () => void writes.push('refund') }),
        ],
      })
      const ids: string[] = []
      for (const n of [1, 2, 3]) ids.push((await bus.deliver(task, n, { orderingKey: 'k' })).id)
      refused = 2
      await (sends ? bus.reruns.act({ ids, sends }, by) : rerunWithoutChoice(bus.storage, ids))
      await bus.runUntilIdle()
      if (skips) await bus.operations.act({ action: 'skip', contract: 'task' }, by)
      await bus.runUntilIdle()
      refused = 0
      const { items } = await bus.operations.messages({ state: 'parked' })
      const { notes } = await bus.operations.deadLetters.plan({
        messageIds: items.map(({ message }) => message.id),
      })
      await bus.storage.inbox.requeue({ failureCode: 'NO' })
      await bus.runUntilIdle()
      expect([writes.slice(3), notes.join().includes('after a newer message')]).toEqual([order, skips])
    },
  )
})
