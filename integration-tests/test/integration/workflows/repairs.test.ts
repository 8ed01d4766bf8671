import { describe, expect, it } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { defineHandler, defineJob, reject } from '@litebus/core'
import type { StepRerunRequest } from '@litebus/operations'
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
  type Options,
} from '../../../support/storages/workflow-service.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'
import { operatorOf } from '../../../support/workflows/operator.ts'
import { sentencesOf } from '../../../support/operations/notes.ts'

describe.each(storageKinds)('a repair in %s', (kind) => {
  async function start(flow: Flow, options: Options = {}) {
    const service = await open(kind, workflow(flow), options)
    const job = await service.start()
    const operator = operatorOf(service.bus.storage)
    const thenRun = async <T>(action: Promise<T>): Promise<T> => {
      const result = await action
      await service.bus.runUntilIdle()
      return result
    }
    return Object.assign(service, {
      job,
      rerun: (fromStep: string, more: Partial<StepRerunRequest> = {}) =>
        thenRun(
          operator.stepReruns.act(
            { ...(more.contract === undefined && { ids: [job.id] }), fromStep, again: true, ...more },
            by,
          ),
        ),
      rerunWhole: () => thenRun(operator.reruns.act({ ids: [job.id], sends: [], again: true }, by)),
      redriveAll: (contract = parent.name, alone = false) =>
        thenRun(operator.redrive({ contracts: [contract], alone })),
    })
  }

  it('lets the new branch of a finished workflow send and run children, but only once', async () => {
    let isAccepted = false
    await using service = await start(async ({ step, run }) => {
      const accepts = await step('check', () => isAccepted)
      await step('tell', ({ send }) => send(note, `told ${String(accepts)}`))
      if (!accepts) return 'declined'
      await step('pay', ({ send, rerunId }) => send(note, 'charged', { sendKey: String(rerunId) }))
      return (await run('ship', child, 1)).state
    })
    isAccepted = true
    await service.rerun('check')
    expect([service.notes, await service.job.status()]).toEqual([
      ['told false', 'charged'],
      succeeded('succeeded'),
    ])
    // The branch is left and taken again, so the copy in between has no step of it.
    for (isAccepted of [false, true]) await service.rerun('check', { keepSteps: ['ship'] })
    await service.rerunWhole()
    expect(service.notes).toEqual(['told false', 'charged'])
  })

  it('withholds what the original has sent, if the copy of a whole rerun fails before that step', async () => {
    let isDown = false
    await using service = await start(async ({ step, rerunId }) => {
      await step('check', () => (isDown ? reject({ code: 'DOWN' }) : 1))
      await step('pay', ({ send }) => send(note, `charged in ${rerunId ? 'the rerun' : 'the first run'}`))
    })
    isDown = true
    await service.rerunWhole()
    isDown = false
    expect((await service.rerun('check', { contract: parent.name, state: 'parked' })).count).toBe(1)
    expect(service.notes).toEqual(['charged in the first run'])
  })

  describe.each(['failed', 'finished'])('of a %s workflow that has refunded', (end) => {
    it.each([
      [{ renew: ['pay'], sends: [note.name, child.name] }, ['charged', 'charged', 'refunded'], 2],
      [{ renew: ['pay'], sends: [], keepSteps: ['reserve'] }, ['charged', 'refunded'], 1],
    ])('with %j has sent %j', async (choice, notes, reservations) => {
      let isUp = false
      await using service = await start(async ({ step, run }) => {
        await step('pay', ({ send }) => send(note, 'charged'))
        await run('reserve', child, 1)
        await step('ship', () => isUp || reject({ code: 'DOWN' })).catch(async (error: unknown) => {
          await step('pay back', ({ send }) => send(note, 'refunded'))
          if (end === 'failed') throw error
        })
      })
      isUp = true
      await service.rerun('pay', choice)
      const children = await service.operations.messages({ contract: child.name, state: 'succeeded' })
      expect([service.notes.toSorted(), children.items.length]).toEqual([notes, reservations])
    })
  })

  it('lets the copy of a job that has freed its ordering key wait for that key', async () => {
    let books = 0
    await using service = await open(
      kind,
      workflow(
        async ({ step, sleep }) => {
          await step('book', () => (books += 1))
          await sleep('settle', hour)
        },
        { onWait: 'releaseKey' },
      ),
    )
    const { id } = await service.start(1, { orderingKey: 'account' })
    await service.bus.advance(2 * hour)
    service.hangs.add(7)
    await service.bus.deliver(child, 7, { orderingKey: 'account' })
    await operatorOf(service.bus.storage).stepReruns.act({ ids: [id], fromStep: 'book', overtaken: true }, by)
    await service.bus.runUntilIdle()
    expect(books).toBe(1)
    service.hangs.clear()
    await service.bus.advance(hour)
    expect(books).toBe(2)
  })

  it('repeats one step alone, and keeps later steps, sleeps and children', async () => {
    const ran: string[] = []
    await using service = await start(async ({ step, run, sleep }) => {
      for (const name of ['a', 'b', 'c']) await step(name, () => ran.push(name))
      await run('ship', child, 1)
      await sleep('rest', 2 * hour)
    })
    await service.bus.advance(hour)
    await service.rerun('b', { alone: true })
    await service.bus.advance(hour)
    expect([ran.join(''), (await service.job.status()).state]).toEqual(['abcb', 'succeeded'])
  })

  it.each(['is pending', 'has ended in a failure', 'was caught'])(
    'keeps a cancellation that %s, unless the job is selected by id',
    async (state) => {
      const ran: string[] = []
      let isDown = state === 'has ended in a failure'
      const flow: Flow = async ({ step, sleep }) => {
        await step('reserve', () => ran.push('reserve'))
        await sleep('rest', hour).then(
          () => step('ship', () => ran.push('ship')),
          () => step('release', () => (isDown ? reject({ code: 'DOWN' }) : 1), { mustFinish: true }),
        )
      }
      await using service = await open(kind, workflow(flow, { onCancel: 'throw' }))
      const job = await service.start()
      await job.cancel()
      if (state !== 'is pending') await service.bus.runUntilIdle()
      isDown = false
      const { stepReruns } = operatorOf(service.bus.storage)
      const all = await stepReruns.act({ contract: parent.name, fromStep: 'reserve' }, by)
      await service.bus.advance(2 * hour)
      expect([all.count, ran]).toEqual([0, ['reserve']])
      if (state === 'is pending') return
      const notes = sentencesOf(await stepReruns.preview({ ids: [job.id], fromStep: 'reserve' }))
      expect(notes).toContainEqual(expect.stringContaining('whose cancellation is undone'))
      await stepReruns.act({ ids: [job.id], fromStep: 'reserve' }, by)
      await service.bus.advance(2 * hour)
      expect(ran).toEqual(['reserve', 'reserve', 'ship'])
    },
  )

  describe('after one of several branches has failed', () => {
    /** The sibling goes on only after the failure has ended the function. */
    function payouts() {
      const state = { isBroken: true, paid: [] as string[] }
      const ended = Promise.withResolvers<undefined>()
      const pay = async (seller: string) => {
        if (seller === 'a') await ended.promise
        return state.isBroken && seller === 'b' ? reject({ code: 'NO_ACCOUNT' }) : state.paid.push(seller)
      }
      const all = async (branches: readonly Promise<unknown>[]) => {
        await Promise.all(branches).finally(() => {
          ended.resolve(undefined)
        })
      }
      return Object.assign(state, { pay, all })
    }

    it.each(['redrive', 'rerun'])('pays each seller once through a %s', async (repair) => {
      const bank = payouts()
      await using service = await start(({ step }) => {
        const sellers = ['a', 'b', 'c', 'd']
        const lane = async () => {
          for (let seller; (seller = sellers.shift());) await step(seller, bank.pay.bind(undefined, seller))
        }
        return bank.all([lane(), lane()])
      })
      bank.isBroken = false
      await (repair === 'redrive' ? service.redriveAll() : service.rerun('b'))
      expect([bank.paid.join(''), (await service.job.status()).state]).toEqual(['acdb', 'succeeded'])
    })

    it('does not go on after a redrive if a sibling has undone its work because of a flag', async () => {
      const bank = payouts()
      await using service = await start(({ step }) => {
        let hasFailed = false
        const pay = async (seller: string) => {
          await step(seller, () => bank.pay(seller)).catch((error: unknown) => {
            hasFailed = true
            throw error
          })
          if (hasFailed) await step(`undo ${seller}`, () => bank.paid.pop())
        }
        return bank.all([pay('a'), pay('b')])
      })
      bank.isBroken = false
      await service.redriveAll()
      await service.redriveAll()
      expect([bank.paid, await service.job.status()]).toMatchObject([
        [],
        { state: 'failed', failure: { code: 'STEP_FAILED' } },
      ])
      await service.rerun('a')
      expect([bank.paid.toSorted(), (await service.job.status()).state]).toEqual([['a', 'b'], 'succeeded'])
    })

    it.each(['awaits it', 'has mustFinish', 'is aborted'])(
      'keeps the failure final if the sibling that undoes its work %s',
      async (way) => {
        const bank = payouts()
        await using service = await start(({ step, sleep }) => {
          const failure = new AbortController()
          const b = step('b', () => bank.pay('b'))
          const first = b.catch((error: unknown) => {
            failure.abort()
            throw error
          })
          const sibling = async () => {
            await step('a', () => bank.pay('a'))
            const outcomes = {
              'awaits it': () => b,
              'has mustFinish': () => first,
              'is aborted': () => sleep('wait', hour, { signal: failure.signal }),
            }
            await outcomes[way as keyof typeof outcomes]().catch(() =>
              step('undo a', () => bank.paid.pop(), way === 'has mustFinish' ? { mustFinish: true } : {}),
            )
          }
          return bank.all([sibling(), first])
        })
        bank.isBroken = false
        await service.redriveAll()
        expect([bank.paid, (await service.job.status()).state]).toEqual([[], 'failed'])
      },
    )
  })

  describe('of a descendant', () => {
    const middle = defineJob<number, boolean>({ name: 'middle', version: 1 })
    async function startFamily(flow: Flow) {
      const carrier = { isUp: false, parcels: 0 }
      const handlers = [
        workflow(flow),
        defineWorkflow({
          contract: middle,
          handle: (n, { run }) =>
            run('ship', child, n).then(
              () => true,
              () => false,
            ),
        }),
        defineHandler({
          contract: child,
          handle: () => (carrier.isUp ? ++carrier.parcels : reject({ code: 'DOWN' })),
        }),
      ]
      const service = await start(flow, { handlers })
      carrier.isUp = true
      return Object.assign(service, { carrier })
    }

    it('is left out once its parent has reported the failure as a result, unless it runs alone', async () => {
      await using service = await startFamily(async ({ run, step }) => {
        await run('fulfil', middle, 1)
        await step('refund', () => 1)
      })
      expect([(await service.redriveAll(child.name)).count, service.carrier.parcels]).toEqual([0, 0])
      await service.redriveAll(child.name, true)
      expect(service.carrier.parcels).toBe(1)
    })

    it('is left out once its parent is cancelled for good', async () => {
      await using service = await startFamily(({ runAll, sleep }) =>
        Promise.all([runAll('ship', child, [1]), sleep('rest', hour)]),
      )
      await service.job.cancel()
      await service.redriveAll(child.name)
      expect(service.carrier.parcels).toBe(0)
    })

    it('runs if its finished parent has done nothing about the failure, and has no parent', async () => {
      await using service = await startFamily(({ runAll }) => runAll('rows', child, [1]))
      await service.redriveAll(child.name)
      expect(service.carrier.parcels).toBe(1)
    })
  })

  it('gives a purged message that comes again new children for its cancelled ones', async () => {
    await using service = await open(
      kind,
      workflow(async ({ runAll }) => (await runAll('rows', child, [0, 1, 0])).map(({ state }) => state)),
    )
    const messageId = crypto.randomUUID()
    for (let round = 0; round < 2; round++) {
      await (await service.start(1, { messageId })).cancel()
      expect((await service.act({ action: 'purge', ids: [messageId] })).count).toBe(1)
    }
    service.hangs.clear()
    const job = await service.start(1, { messageId })
    expect(await job.status()).toEqual(succeeded(['succeeded', 'succeeded', 'succeeded']))
    // Two rounds have two cancelled children each, and the child that had finished has run once.
    expect(await service.operations.counts('contract', { contract: child.name, state: 'succeeded' })).toEqual(
      [{ name: child.name, count: 7 }],
    )
  })
})
