/* A plan is performed once and within its bounds, also under traffic, and after repeated, simultaneous or changed submits. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import { createOperations, type RefusedActionError } from '@litebus/operations'
import { selectionUrl } from '../../../../packages/console/src/actions/selection.ts'
import { mail, openEveryState, order, type EveryState } from '../../../support/operations/every-state.ts'
import { by } from '../../../support/operations/in-memory.ts'
import { openBilling } from '../../../support/operations/installation.ts'
import { describeSeeds } from '../../../support/random/describe-seeds.ts'
import { fc } from '../../../support/random/fast-check.ts'
import { eventually } from '../../../support/services/eventually.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const hourMs = 3_600_000
const anyTool = fc.constantFrom('API', 'CLI', 'console')

let service: EveryState
beforeAll(async () => {
  service = await openEveryState(databaseKind)
})
afterAll(() => service[Symbol.asyncDispose]())

describe(`a plan in ${databaseKind}`, () => {
  describeSeeds((seed) => {
    const settings = { numRuns: 3, seed, endOnFailure: true }

    it('replays only what was published, and only once, however often it is confirmed', () =>
      fc.assert(
        fc.property(
          fc.integer({ min: 1, max: 9 }),
          fc.nat(3),
          fc.nat(5),
          fc.boolean(),
          async (count, unpublished, later, inConsole) => {
            const { operations, pages, queueCommands, relay, passMillisecond } = service
            const key = uuidV7()
            await queueCommands(count, key)
            const planned = await relay()
            await queueCommands(unpublished, key)
            const action = { action: 'replay', to: 'bank', orderingKeys: [key], recordOnly: true } as const
            const plan = await operations.preview(action)
            expect(plan).toMatchObject({
              count,
              replay: { selected: [{ contractName: 'charge', receiver: 'bank', count }] },
            })
            const target = await pages.action(`?page=replay&to=bank&key=${key}`)
            await passMillisecond()
            await queueCommands(later, key)
            await relay()

            const submit = async (): Promise<unknown> =>
              inConsole
                ? (await pages.post(target, { reason: key, count: String(count) })).status
                : (await operations.act(action, { ...plan.bounds, actor: 'on-call', reason: key })).actionId
            const answers = await Promise.all([submit(), submit()])
            const replays = (await operations.replays()).items.filter(({ reason }) => reason === key)
            expect(replays).toHaveLength(1)
            const id = replays[0]?.id ?? ''
            const replayed: string[] = []
            const running = operations.resumeReplay(id)
            await eventually(
              async () => {
                replayed.push(...(await relay()))
                expect((await operations.resumeReplay(id, { signal: AbortSignal.abort() })).isFinished).toBe(
                  true,
                )
              },
              { expectation: 'the end of the replay' },
            )
            await running
            answers.push(await submit())
            expect(answers).toEqual(Array(3).fill(inConsole ? 303 : id))
            expect([...replayed, ...(await relay())]).toEqual(planned)
          },
        ),
        settings,
      ))

    it('changes limits from and to what it says, and once', () =>
      fc.assert(
        fc.property(
          anyTool,
          fc.integer({ min: 1, max: 99 }),
          fc.integer({ min: 1, max: 600 }),
          async (tool, max, seconds) => {
            const { operations, pages, cli } = service
            const [group, reason, before] = ['default', uuidV7(), { max: 1000, perMs: 1000 }]
            // A test bus is not listed, so only a backlog shows that it has this group.
            await service.bus.send(mail, 'succeeds', { afterMs: hourMs })
            await operations.setLimits({ group, rateLimit: before, ...by })
            const rateLimit = { max, perMs: seconds * 1000 }
            const action = { action: 'setLimits', group, rateLimit } as const
            const sentence = new RegExp(`from 1000 per 1 s to +${String(max)} per ${String(seconds)} s`, 'u')
            const plan = await operations.preview(action)
            expect(plan.limits).toEqual({ before: { rateLimit: before }, after: { rateLimit } })
            const url = `?page=limits&group=${group}&max=${String(max)}&seconds=${String(seconds)}`
            expect(await pages.text(url)).toMatch(sentence)
            const target = await pages.action(url)
            const submit = async (): Promise<unknown> =>
              tool === 'console'
                ? (await pages.post(target, { reason })).status
                : (await operations.act(action, { ...plan.bounds, actor: 'on-call', reason })).count
            const rate = `${String(max)}/${String(seconds)}s`
            const answers =
              tool === 'CLI'
                ? [(await cli('set-limits', group, '--rate', rate, '--reason', reason)).err]
                : await Promise.all([submit(), submit()])
            expect(answers).toEqual(
              { API: [1, 1], console: [303, 303], CLI: [expect.stringMatching(sentence)] }[tool],
            )
            expect((await operations.limits(group)).limitChange?.override).toEqual({ rateLimit })

            await service.passMillisecond()
            await operations.resetLimits({ group, ...by })
            // The plan of the API is still unconfirmed after a change in the CLI, and is out of date.
            const repeated = await submit().catch(
              (error: unknown) => (error as RefusedActionError).refusal.code,
            )
            expect(repeated).toBe({ API: 1, console: 303, CLI: 'limitsHaveChanged' }[tool])
            expect((await operations.limits(group)).limitChange).toBeUndefined()
            expect((await operations.auditTrail()).items.filter((one) => one.reason === reason)).toHaveLength(
              1,
            )
          },
        ),
        settings,
      ))

    it('refuses a changed form after a lost response', () =>
      fc.assert(
        fc.property(fc.constantFrom('to', 'key'), fc.boolean(), async (changed, isSimultaneous) => {
          const { bus, operations } = service
          const [key, otherKey] = [uuidV7(), uuidV7()]
          const [may, june] = [new Date('2090-05-01'), new Date('2090-06-01')]
          for (const one of [key, otherKey])
            await bus.schedule(mail, 'succeeds', { key: one, afterMs: 1000 * hourMs })
          const dueAt = async (one: string) => (await operations.timers({ key: one })).items[0]?.dueAt
          const before = new Map([
            [key, await dueAt(key)],
            [otherKey, await dueAt(otherKey)],
          ])
          const action = { action: 'moveTimer', contract: 'mail', key, to: may } as const
          const other = { ...action, ...(changed === 'to' ? { to: june } : { key: otherKey }) }
          const { bounds, notes } = await operations.preview(action)
          expect(notes).toEqual([
            { code: 'timerMoves', values: { from: before.get(key)?.toISOString(), to: may.toISOString() } },
          ])
          const lost = operations.act(action, { ...bounds, ...by })
          if (!isSimultaneous) await lost
          const results = await Promise.allSettled([lost, operations.act(other, { ...bounds, ...by })])
          const winner = results[0].status === 'fulfilled' ? action : other
          expect(results.filter(({ status }) => status === 'rejected')).toMatchObject([
            { reason: { refusal: { code: 'idOfOtherAction' } } },
          ])
          for (const one of [key, otherKey])
            expect(await dueAt(one)).toEqual(one === winner.key ? winner.to : before.get(one))
        }),
        settings,
      ))
  })

  it('accepts corrected input after a refusal that has changed nothing', async () => {
    const { id } = await service.bus.send(order, 'receives')
    await service.bus.runUntilIdle()
    const action = { action: 'signal', ids: [id], signal: 'paid', version: 1 } as const
    const approval = { ...(await service.operations.preview(action)).bounds, ...by }
    await expect(service.operations.act({ ...action, body: '{' }, approval)).rejects.toThrow('JSON')
    expect(await service.operations.act({ ...action, body: '1' }, approval)).toMatchObject({ count: 1 })
  })

  it.each([{}, { fromStep: 'charge' }])(
    'repeats a rerun %j once for two simultaneous calls',
    async (more) => {
      const { bus, operations } = service
      const correlationId = uuidV7()
      await bus.sendBatch(
        order,
        [1, 2, 3].map(() => ({ message: 'succeeds', options: { correlationId } })),
      )
      for (const again of [false, true]) {
        await bus.runUntilIdle()
        const action = {
          action: 'rerun',
          contract: 'order',
          correlationId,
          sends: [],
          again,
          ...more,
        } as const
        const { bounds } = await operations.preview(action)
        const results = await Promise.all([1, 2].map(() => operations.act(action, { ...bounds, ...by })))
        expect(results).toMatchObject([
          { count: 3, missed: 0 },
          { count: 3, missed: 0 },
        ])
      }
      await bus.runUntilIdle()
      expect((await operations.messages({ correlationId, state: 'succeeded' })).items).toHaveLength(9)
    },
  )

  it('stores a job once for two simultaneous calls, which both report it', async () => {
    await using billing = await openBilling(databaseKind)
    const bus = await billing.start()
    const operations = createOperations({ ...service.options, storage: billing.storage, bus })
    const action = { action: 'send', contract: 'job', body: '"succeeds"' } as const
    const { bounds } = await operations.preview(action)
    const results = await Promise.all([1, 2].map(() => operations.act(action, { ...bounds, ...by })))
    const expected = { count: 1, missed: 0, id: results[0]?.id }
    expect(results).toMatchObject([expected, expected])
    await expect(operations.act({ ...action, body: '"fails"' }, { ...bounds, ...by })).rejects.toThrow(
      'other input',
    )
  })

  it('says why nothing is redriven after a colleague has done so', async () => {
    const { bus, pages, operations } = service
    const correlationId = uuidV7()
    await bus.send(mail, 'fails', { correlationId })
    await bus.runUntilIdle()
    const target = await pages.action(selectionUrl('redrive', { correlationId, state: 'parked' }))
    await operations.act({ action: 'redrive', correlationId, watchMs: 0 }, by)
    const result = await pages.post(target, { reason: 'late', count: '1' })
    expect(await pages.shows(String(result.headers.get('location')), 'Incomplete: 0 of 1')).toContain(
      'another operator has changed them',
    )
  })
})
