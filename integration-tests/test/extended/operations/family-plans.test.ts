/* The rows before and after an action say what it has changed. No handler runs in between. */
import { isDeepStrictEqual } from 'node:util'
import { expect, test } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import {
  defineHandler,
  defineJob,
  postpone,
  reject,
  silentLogger as logger,
  type InboxStore,
} from '@litebus/core'
import { describeSeeds } from '../../../support/random/describe-seeds.ts'
import { fc } from '../../../support/random/fast-check.ts'
import { by, hour } from '../../../support/storages/workflow-service.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import { operatorOf } from '../../../support/workflows/operator.ts'
import { relativesOf } from '../../../support/operations/notes.ts'

const ending = fc.constantFrom('succeeds', 'fails', 'waits')
interface Tree {
  readonly ending: string
  readonly onFailure: string
  readonly leaves: readonly string[]
  readonly branches: readonly Tree[]
}
const tree = (depth: number): fc.Arbitrary<Tree> =>
  fc.record({
    ending,
    onFailure: fc.constantFrom('fails', 'compensates', 'continues'),
    leaves: fc.array(ending, { maxLength: 3 }),
    branches: depth === 0 ? fc.constant([]) : fc.array(tree(depth - 1), { maxLength: 2 }),
  })

const branch = defineJob<Tree, string>({ name: 'branch', version: 1 })
const leaf = defineJob<string, string>({ name: 'leaf', version: 1 })
const end = (how: string) =>
  how === 'waits' ? postpone({ afterMs: 99 * hour }) : how === 'fails' ? reject({ code: 'BAD' }) : 'result'
const handlers = [
  defineHandler({ contract: leaf, handle: end }),
  defineWorkflow({
    onCancel: 'stop',
    contract: branch,
    async handle(own, { step, runAll }) {
      await step('first', () => 1)
      const outcomes = await Promise.all([
        runAll('leaves', leaf, own.leaves),
        runAll('branches', branch, own.branches),
      ])
      if (own.onFailure === 'continues' || outcomes.flat().every(({ state }) => state === 'succeeded'))
        return step('last', () => end(own.ending))
      if (own.onFailure === 'compensates') await step('refund', () => 1)
      return reject({ code: 'CHILD' })
    },
  }),
]

const actions = ['cancel', 'redrive', 'purge', 'erase', 'correct', 'rerun'] as const
const move = fc.record({
  action: fc.constantFrom(...actions),
  picks: fc.array(fc.nat(), { minLength: 1, maxLength: 3 }),
  choice: fc.boolean(),
  fromStep: fc.constantFrom('first', 'leaves', 'branches', 'last'),
})
type Move = typeof move extends fc.Arbitrary<infer T> ? T : never

async function snapshot(inbox: InboxStore) {
  const { records } = await inbox.query({ limit: 1000 })
  const jobs = await inbox.jobs.read(records.map(({ message }) => message.id))
  const rows = records.map(async ({ message: { id, body, contractName }, state, payload }) => ({
    ...{ id, contractName, state, payload },
    body: Buffer.from(body).toString(),
    job: jobs.find((one) => one.id === id),
    steps: await inbox.steps.read(id),
  }))
  return Promise.all(rows)
}
type Row = Awaited<ReturnType<typeof snapshot>>[number]

const appliesTo: Partial<Record<Move['action'], (row: Row) => boolean>> = {
  cancel: ({ state }) => state === 'awaiting',
  redrive: ({ state }) => state === 'parked',
  correct: ({ state }) => state !== 'succeeded',
  rerun: ({ steps }) => steps.length > 0,
}

/** Returns what the plan has counted. */
async function perform(
  { operations, stepReruns, redrive }: ReturnType<typeof operatorOf>,
  { action, choice, fromStep }: Move,
  rows: readonly [Row, ...Row[]],
): Promise<{ readonly count: number; readonly relatives?: number; readonly copiedResults?: number }> {
  const ids = [...new Set(rows.map(({ id }) => id))]
  if (action === 'redrive') return redrive({ messageIds: ids, alone: choice && fromStep === 'last' })
  if (action === 'erase') {
    const erasure = { ids, cancelUnfinished: choice, followUps: fromStep === 'last' }
    const { erased, relatives = 0, refusal } = await operations.previewErasure(erasure)
    if (refusal !== undefined) return refused(operations.erase(erasure, by))
    expect((await operations.erase(erasure, by)).erased).toEqual(erased)
    const { copiedResults = 0, ...messages } = erased
    return { count: Object.values(messages).reduce((a, b) => a + b, 0), relatives, copiedResults }
  }
  const selection = fromStep === 'first' ? { contract: rows[0].contractName } : { ids }
  if (action === 'rerun') {
    const children = choice
      ? { sends: ['leaf', 'branch'] }
      : { sends: [], keepSteps: ['leaves', 'branches'].filter((name) => name !== fromStep) }
    const request = { ...selection, ...children, fromStep, again: true }
    const plan = await stepReruns.preview(request)
    if (plan.refusal !== undefined) return { count: 0 }
    expect((await stepReruns.act(request, by)).count).toBe(plan.count)
    return { count: plan.count, relatives: relativesOf(plan) }
  }
  const request =
    action === 'correct' ? { action, id: rows[0].id, body: `${rows[0].body} ` } : { action, ...selection }
  const plan = await operations.preview(request)
  if (plan.refusal !== undefined) return refused(operations.act(request, by))
  await operations.act(request, by)
  return { count: plan.count, relatives: relativesOf(plan) }
}

async function refused(action: Promise<unknown>): Promise<{ count: number }> {
  await expect(action).rejects.toMatchObject({ code: 'INVALID_OPERATION' })
  return { count: 0 }
}

const resultsIn = (rows: readonly Row[]): number =>
  rows.flatMap(({ steps }) => steps.flatMap(({ value }) => value?.match(/"text":/gu) ?? [])).length

describeSeeds((seed) => {
  test.each(storageKinds)(
    'each action changes the messages that its plan has counted, in %s',
    async (kind) => {
      const effective = new Set<string>()
      const property = fc.property(
        fc.array(tree(2), { minLength: 1, maxLength: 2 }),
        fc.array(ending, { maxLength: 2 }),
        fc.array(move, { minLength: 6, maxLength: 10 }),
        async (trees, plain, moves) => {
          await using data = await testStorage(kind)
          await using bus = await createTestBus({ ...data.forTestBus(), handlers, logger })
          const operator = operatorOf(bus.storage)
          for (const one of trees) await bus.send(branch, one)
          for (const one of plain) await bus.send(leaf, one)
          for (const one of moves) {
            await bus.advance(61_000)
            // The test bus records each send in its outbox.
            await bus.storage.outbox.purge({ states: ['awaiting'] })
            const before = await snapshot(bus.storage.inbox)
            const candidates = before.filter(appliesTo[one.action] ?? (() => true))
            const [first, ...others] = one.picks.flatMap((pick) => candidates[pick % candidates.length] ?? [])
            if (first === undefined) continue
            const { count, relatives = 0, copiedResults } = await perform(operator, one, [first, ...others])
            const after = new Map((await snapshot(bus.storage.inbox)).map((row) => [row.id, row]))
            const touched = before.filter((row) => !isDeepStrictEqual(row, after.get(row.id)))
            const parents = touched.filter(
              (row) =>
                copiedResults !== undefined &&
                isDeepStrictEqual(row, { ...after.get(row.id), steps: row.steps }),
            )
            expect(resultsIn(parents) - resultsIn(parents.flatMap(({ id }) => after.get(id) ?? []))).toBe(
              copiedResults ?? 0,
            )
            const changed = touched.filter((row) => !parents.includes(row))
            expect([one, changed.length]).toEqual([one, count + relatives])
            if (count > 0) effective.add(one.action)
          }
        },
      )
      await fc.assert(property, {
        numRuns: kind === 'memory' ? 200 : 12,
        seed,
        endOnFailure: kind !== 'memory',
      })
      expect(effective).toEqual(new Set(actions))
    },
    600_000,
  )
})
