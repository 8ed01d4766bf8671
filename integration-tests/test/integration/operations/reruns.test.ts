import { describe, expect, it } from '@jest/globals'
import type { BusOptions } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { createOperations, type RerunRequest } from '@litebus/operations'
import {
  defineContract,
  defineHandler,
  defineJob,
  failureOf,
  postpone,
  reject,
  silentLogger,
} from '@litebus/core'
import { by } from '../../../support/operations/in-memory.ts'
import { encryption } from '../../../support/payloads/keys.ts'
import { journalSaga, opened, work } from '../../../support/sagas/journal-saga.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import { rerunWithoutChoice } from '../../../support/operations/former-reruns.ts'
import { rerunsOf } from '../../../support/operations/one-action.ts'
import { textOf } from '../../../support/operations/notes.ts'

const task = defineContract<unknown>({ name: 'task', version: 1 })
const mail = defineContract<unknown>({ name: 'mail', version: 1 })
const hour = 3_600_000
const tasks = { contract: 'task' }

describe.each(storageKinds)('in %s', (kind) => {
  async function open(optionsOf: (seen: unknown[]) => Partial<BusOptions<unknown>> = () => ({})) {
    const seen: unknown[] = []
    const bus = await createTestBus({
      handlers: [task, mail].map((contract) =>
        defineHandler({ contract, handle: (one) => void seen.push(one) }),
      ),
      ...(await testStorage(kind)).forTestBus(),
      ...optionsOf(seen),
    })
    const options = {
      storage: bus.storage,
      principal: 'operator',
      credentials: { application: ['app'] },
      logger: silentLogger,
    }
    const reruns = rerunsOf(options)
    return {
      ...bus,
      options,
      reruns,
      operations: createOperations(options),
      notes: async (request: RerunRequest) => textOf(await reruns.preview(request)),
      /** What the handlers see in a rerun. */
      async rerun(request: RerunRequest, limit?: number) {
        seen.length = 0
        await reruns.act({ sends: [], ...request }, { ...by, limit })
        await bus.runUntilIdle()
        return [...seen]
      },
      async rerunAsBefore(...given: [ids: string[], choices?: Parameters<typeof rerunWithoutChoice>[2]]) {
        seen.length = 0
        await rerunWithoutChoice(bus.storage, ...given)
        await bus.runUntilIdle()
        return [...seen]
      },
    }
  }

  describe('a rerun', () => {
    it('marks its copy, which would otherwise look like a duplicate', async () => {
      await using bus = await open()
      const { id } = await bus.send(task, 1)
      await bus.runUntilIdle()
      await bus.rerun(tasks)
      const { items } = await bus.operations.find(id)
      expect(items.filter(({ rerunId }) => rerunId)).toMatchObject([{ axis: 'inbox', sourceId: id }])
    })

    it('runs each message once and in order, however often it is repeated, and is audited', async () => {
      await using bus = await open()
      const all = Array.from({ length: 520 }, (_, index) => index)
      await bus.sendBatch(
        task,
        all.map((message) => ({ message, options: { orderingKey: 'k' } })),
      )
      await bus.runUntilIdle()
      expect([await bus.rerun(tasks, 1), await bus.rerun(tasks), await bus.rerun(tasks)]).toEqual([
        [0],
        all.slice(1),
        [],
      ])
      expect(await bus.notes(tasks)).toContain('520 left out: an earlier rerun')
      expect(await bus.rerun({ ...tasks, again: true }, 2)).toEqual([0, 1])
      expect((await bus.operations.auditTrail({ action: 'rerun' })).items).toMatchObject(
        [2, 519, 1].map((count) => ({ count, ...by })),
      )
    })

    it.each([
      [false, ['changed true']],
      [true, ['equal', 'changed true', 'keyed true']],
    ])('of release 1.7 with asNew %s sends %j', async (asNew, expected) => {
      await using bus = await open((seen) => ({
        encryption,
        handlers: [
          defineHandler({ contract: mail, handle: (one) => void seen.push(one) }),
          defineHandler({
            contract: task,
            group: 'tasks',
            transactional: true,
            async handle(_, { send, rerunId }) {
              const isRerun = String(rerunId !== undefined)
              await send(mail, 'equal', { orderingKey: 'k' })
              await send(mail, `changed ${isRerun}`, { orderingKey: 'k' })
              await send(mail, `keyed ${isRerun}`, { orderingKey: 'k', sendKey: 'receipt' })
            },
          }),
        ],
      }))
      await bus.deliver(task, 1, { idempotency: { key: 'request' } })
      const { items } = await bus.operations.messages({ group: 'tasks', state: 'succeeded' })
      expect(
        await bus.rerunAsBefore(
          items.map(({ message }) => message.id),
          { asNew },
        ),
      ).toEqual(expected)
    })

    it.each([
      [false, ['added', 'newer']],
      [true, ['added', 'cancelled', 'fired']],
    ])(
      'of release 1.7, of a transactional handler with asNew %s leaves the timers %j',
      async (asNew, expected) => {
        let runs = 0
        const fired: unknown[] = []
        await using bus = await open(() => ({
          handlers: [
            defineHandler({ contract: mail, handle: (one) => void fired.push(one) }),
            defineHandler({
              contract: task,
              transactional: true,
              async handle(_, { schedule, cancel, rerunId }) {
                for (const key of ['fired', 'cancelled', ...(rerunId ? ['added'] : [])])
                  await schedule(mail, key, { key, afterMs: hour })
                await cancel(mail, { key: 'newer' })
                return ++runs === 2 ? postpone({ afterMs: 0 }) : undefined
              },
            }),
          ],
        }))
        const { id } = await bus.deliver(task, 1)
        await bus.cancel(mail, { key: 'cancelled' })
        await bus.advance(2 * hour)
        await bus.schedule(mail, 'newer', { key: 'newer', afterMs: hour })
        await bus.rerunAsBefore([id], { asNew })
        await bus.advance(2 * hour)
        expect(fired.slice(1).sort()).toEqual(expected)
      },
    )

    describe.each([
      ['set', 'cancel', [], ['set']],
      ['cancel', 'set', ['set'], []],
    ])('that adds a %s of a timer', (added, repeated, afterRepeated, afterAdded) => {
      const openWith = (fired: unknown[]) =>
        open(() => ({
          handlers: [
            defineHandler({ contract: mail, handle: (one) => void fired.push(one) }),
            defineHandler({
              contract: task,
              transactional: true,
              async handle(call, { schedule, cancel, rerunId }) {
                if (call === added && rerunId === undefined) return
                await (call === 'set'
                  ? schedule(mail, call, { key: 'k', afterMs: hour })
                  : cancel(mail, { key: 'k' }))
              },
            }),
          ],
        }))

      it(`also repeats the ${repeated} of a later message`, async () => {
        const fired: unknown[] = []
        await using bus = await openWith(fired)
        const [first, second] = [await bus.deliver(task, added), await bus.deliver(task, repeated)]
        for (const { id } of [first, second]) await bus.rerunAsBefore([id])
        await bus.advance(2 * hour)
        await bus.rerunAsBefore([second.id], { again: true })
        await bus.advance(2 * hour)
        expect(fired).toEqual(afterRepeated)
      })

      it(`is not undone by the ${repeated} of an earlier message`, async () => {
        const fired: unknown[] = []
        await using bus = await openWith(fired)
        const [first, second] = [await bus.deliver(task, repeated), await bus.deliver(task, added)]
        for (const { id } of [second, first]) await bus.rerunAsBefore([id])
        await bus.advance(2 * hour)
        expect(fired).toEqual(afterAdded)
      })
    })

    it.each([[undefined], [['mail']]])(
      'with sends %j fires an added timer once, also if it is retried',
      async (sends) => {
        const fired: unknown[] = []
        await using bus = await open(() => ({
          handlers: [
            defineHandler({ contract: mail, handle: (one) => void fired.push(one) }),
            defineHandler({
              contract: task,
              async handle(_, { schedule, cancel, rerunId, attempt }) {
                if (rerunId === undefined) return
                await cancel(mail, { key: 'k' })
                await schedule(mail, 'reminder', { key: 'k', afterMs: 1 })
                if (attempt === 1) throw new Error('busy')
              },
            }),
          ],
        }))
        const { id } = await bus.deliver(task, 1)
        await (sends ? bus.rerun({ ...tasks, sends }) : bus.rerunAsBefore([id]))
        await bus.advance(hour)
        expect(fired).toEqual(['reminder'])
      },
    )

    it('differs from a new message with a forgotten id, which sets its timer', async () => {
      const fired: unknown[] = []
      await using bus = await open(() => ({
        handlers: [
          defineHandler({ contract: mail, handle: (one) => void fired.push(one) }),
          defineHandler({
            contract: task,
            transactional: true,
            async handle(one, { schedule }) {
              await schedule(mail, one, { key: 'k', afterMs: 1 })
            },
          }),
        ],
      }))
      const messageId = crypto.randomUUID()
      for (let round = 0; round < 2; round++) {
        await bus.send(task, 1, { messageId })
        await bus.advance(hour)
        await bus.storage.inbox.purge({ states: ['succeeded'] })
      }
      expect(fired).toEqual([1, 1])
    })

    it('leaves out the messages whose key has a newer one, unless they are wanted', async () => {
      await using bus = await open()
      for (const text of ['a1', 'b1', 'b2']) await bus.deliver(task, text, { orderingKey: text.charAt(0) })
      await bus.deliver(mail, 'a2', { orderingKey: 'a' })
      expect(await bus.notes(tasks)).toContain('1 left out: their ordering key has a newer message')
      expect(await bus.rerun(tasks)).toEqual(['b1', 'b2'])
      expect(await bus.rerun({ ...tasks, overtaken: true })).toEqual(['a1'])
    })

    it('needs a choice of sends, and one handler group', async () => {
      await using bus = await open((seen) => ({
        handlers: ['a', 'b'].map((group) =>
          defineHandler({ contract: task, group, handle: (_, { messageId }) => void seen.push(messageId) }),
        ),
      }))
      await bus.deliver(task, 1)
      await expect(bus.reruns.act({ group: 'a' }, by)).rejects.toThrow(
        'Which follow-ups should be sent again?',
      )
      await expect(bus.rerun(tasks)).rejects.toThrow('The messages belong to the handler groups a, b')
      const same = await bus.rerun({ group: 'a' })
      expect(await bus.rerun({ group: 'a', again: true })).toEqual(same)
      expect(await bus.rerun({ group: 'a', again: true, renew: true })).toEqual([
        expect.not.stringContaining(String(same[0])),
      ])
    })

    it('that fails compensates nothing, and blocks its key', async () => {
      const seen: unknown[] = []
      await using bus = await open(() => ({
        handlers: [
          defineHandler({
            contract: task,
            handle: (one, { rerunId }) => (rerunId ? reject({ code: 'TWICE' }) : void seen.push(one)),
          }),
          defineHandler({ contract: failureOf(task), handle: () => void seen.push('refund') }),
        ],
      }))
      await bus.deliver(task, 1, { orderingKey: 'k' })
      await bus.rerun(tasks)
      await bus.deliver(task, 2, { orderingKey: 'k' })
      expect([seen, await bus.deadLetters()]).toMatchObject([[1], [{ code: 'TWICE' }]])
    })

    it('replaces the result of a job, and revives no cancelled job or timer', async () => {
      const job = defineJob<string, boolean>({ name: 'job', version: 1 })
      await using bus = await open((seen) => ({
        handlers: [
          defineHandler({
            contract: job,
            handle: (one, { rerunId }) => (seen.push(one), rerunId !== undefined),
          }),
          defineHandler({ contract: task, handle: (one) => void seen.push(one) }),
        ],
      }))
      const done = await bus.send(job, 'job')
      await bus.jobOf(job, (await bus.send(job, 'cancelled job')).id).cancel()
      for (const key of ['timer', 'cancelled timer']) await bus.schedule(task, key, { key, afterMs: 0 })
      await bus.storage.timers.fire((message) => [message], { isCancellable: true })
      await bus.cancel(task, { key: 'cancelled timer' })
      await bus.runUntilIdle()
      expect(await bus.notes({ group: 'default' })).toContain('2 left out: they were cancelled')
      expect((await bus.rerun({ group: 'default' })).sort()).toEqual(['job', 'timer'])
      expect(await bus.jobOf(job, done.id).status()).toMatchObject({ result: true })
    })

    it('leaves a saga as it is', async () => {
      const saga = journalSaga({
        after: async (text, { send }) => {
          if (text === 'start') await send(work, text)
        },
      })
      await using bus = await open((seen) => ({
        sagas: [saga],
        handlers: [defineHandler({ contract: work, handle: (one) => seen.push(one) })],
      }))
      await bus.deliver(opened, { id: '7', text: 'start' })
      const before = await bus.readSaga(saga, '7')
      expect([await bus.rerun({ contract: opened.name }), await bus.rerun({ contract: work.name })]).toEqual([
        [],
        ['start'],
      ])
      expect([await bus.readSaga(saga, '7'), await bus.deadLetters()]).toEqual([before, []])
    })

    it("counts expired payloads, and refuses a whole store and the application's role", async () => {
      await using bus = await open()
      await bus.deliver(task, 1, { orderingKey: 'k' })
      await bus.storage.inbox.runRetention({ retentionMs: 0 })
      expect(await bus.notes({ ...tasks, orderingKey: 'k' })).toMatch(/^Up to 1 left out/u)
      await expect(bus.rerun({})).rejects.toThrow('expected ids, a group or a contract')
      const application = [(await bus.storage.operations.user?.()) ?? 'operator']
      await expect(rerunsOf({ ...bus.options, credentials: { application } }).act(tasks, by)).rejects.toThrow(
        'role for operators',
      )
    })
  })

  describe('a payload search', () => {
    it('compares whole values, however they are written', async () => {
      await using bus = await open()
      const bodies = [
        '{"a":{"b":47}}',
        '{"a":[{"b":1},{"b":"47"}]}',
        '{"a":{"b":"\\u00347"}}',
        '{"a":{"b":471},"b":47}',
        '{"a":9007199254740993}',
        '"é%"',
      ]
      for (const [index, text] of [...bodies, '\0binary'].entries())
        await bus.storage.inbox.append([
          {
            id: crypto.randomUUID(),
            contractName: String(index),
            contractVersion: 1,
            body: Buffer.from(text),
          },
        ])
      const find = async (field: string, equals: string) => {
        let [found, after, examined, unreadable] = ['', undefined as string | undefined, 0, 0]
        do {
          const page = await bus.operations.messages({ payload: { field, equals }, limit: 2, after })
          found += page.items.map(({ message }) => message.contractName).join('')
          examined += page.coverage?.examined ?? 0
          unreadable += page.coverage?.unreadable ?? 0
          after = page.next
        } while (after !== undefined)
        expect([examined, unreadable]).toEqual([7, 1])
        return found
      }
      expect([
        await find('a.b', '47'),
        await find('a', '9007199254740993'),
        await find('a', '9007199254740992'),
        await find('', 'é%'),
      ]).toEqual(['012', '4', '', '5'])
    })

    it('needs the key and the permission, and keeps the value out of the audit', async () => {
      await using bus = await open(() => ({ encryption }))
      for (const to of ['secret', 'other']) await bus.send(mail, { to })
      const cancel = { action: 'cancel', payload: { field: 'to', equals: 'secret' } } as const
      expect(await bus.operations.preview(cancel)).toMatchObject({
        count: 0,
        omitted: expect.arrayContaining([expect.objectContaining({ code: 'unreadablePayloads', count: 2 })]),
      })
      await expect(
        createOperations({ ...bus.options, encryption, hideErrorTexts: true }).preview(cancel),
      ).rejects.toThrow('permission for payloads')
      expect(await createOperations({ ...bus.options, encryption }).act(cancel, by)).toMatchObject({
        count: 1,
      })
      expect((await bus.operations.auditTrail()).items).toMatchObject([{ subject: 'payload "to"' }])
    })
  })
})
