/*
 * Checks the first guarantee, "a message is stored if and only if its transaction commits", for calls that come at every moment
 * around the end of a transaction. A proxy holds back the server's answers, so that no case depends on timing. The library has
 * one connection, so that the next transaction is sure to get the same one.
 */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow, sendSignal, type MessageBus } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import type { PostgresService } from '../services/index.ts'
import { startTcpProxy, type TcpProxy } from '../services/tcp-proxy.ts'
import { spread } from '../spread.ts'
import type { OpenLibrary, TestedLibrary } from './tested-library.ts'

/** Whether the writes of the work are committed, for each way in which its transaction or savepoint can end. */
const isCommittedAfter = {
  commit: true,
  rollback: false,
  'a commit that a deferred constraint refuses': false,
  'a commit that the server answers with ROLLBACK': false,
  'a released savepoint': true,
  'a savepoint that is rolled back': false,
}
/** A call that is "slow" begins within the work, but its validation ends only at that moment. */
const moments = [
  'awaited',
  'not awaited',
  'while the end is in flight',
  'after the end',
  'in the next transaction',
  'slow, after the end',
  'slow, in the next transaction',
] as const
const kinds = spread(['send', 'schedule', 'signal', 'completeIn'] as const)

interface Case {
  readonly end: keyof typeof isCommittedAfter
  readonly moment: (typeof moments)[number]
  readonly kind: (typeof kinds)[number]
}

/** The cases that "What LiteBus cannot see" in docs/reference/rules/transactions.md names. */
function isKnownLimit(library: string, { end, moment }: Case): boolean {
  const isInFlight = moment === 'while the end is in flight'
  const hasOwnSavepoints = ['a client of pg', 'Kysely by hand', 'Prisma'].includes(library)
  return (
    hasOwnSavepoints &&
    end === 'a savepoint that is rolled back' &&
    (isInFlight || moment === 'after the end')
  )
}

/** Whether the guarantee's other half applies: the call was in time, or its library gives proof of the commit. */
function hasToBeStored(library: string, { end, moment }: Case): boolean {
  if (!isCommittedAfter[end]) return false
  if (moment === 'awaited') return true
  if (end !== 'commit') return false
  // Kysely, also within MikroORM, refuses statements once its commit has begun.
  if (moment === 'while the end is in flight') return library.startsWith('TypeORM')
  return moment.startsWith('slow') && !/postgres\.js|by hand/u.test(library)
}

let validation: Promise<unknown> = Promise.resolve()
const quick = defineContract<string>({ name: 'quick', version: 1 })
const slow = defineContract<string>({
  name: 'slow',
  version: 1,
  schema: {
    '~standard': {
      version: 1,
      vendor: 'test',
      validate: (value) => validation.then(() => ({ value: value as string })),
    },
  },
})
const completing = defineContract<string>({ name: 'completing', version: 1 })
const waiting = defineJob<string>({ name: 'waiting', version: 1 })
const undone = new Error('undone')

/** Describes the cases for one library. Each end and moment runs with one kind of call. */
export function describeLateWrites({ name, open }: TestedLibrary, postgres: PostgresService): void {
  const hasSavepoints = !['Kysely', 'a transaction of the storage'].includes(name)
  const cases = (Object.keys(isCommittedAfter) as Case['end'][])
    .flatMap((end) => moments.flatMap((moment) => kinds.map((kind): Case => ({ end, moment, kind }))))
    .filter(({ end }) => hasSavepoints || !end.includes('savepoint'))
    .filter(({ moment, kind }) => kind !== 'completeIn' || !moment.startsWith('slow'))
    .filter((one) => !isKnownLimit(name, one))

  describe(`${name}, around the end of its transaction`, () => {
    const resources = new AsyncDisposableStack()
    const handlerOf = new Map<string, (completeIn: (transaction: never) => Promise<void>) => Promise<void>>()
    let library: OpenLibrary<never>
    let bus: MessageBus<never>
    let admin: pg.Pool
    let proxy: TcpProxy
    let onRequest: (() => void) | undefined
    let count = 0

    beforeAll(async () => {
      const { url } = resources.use(await postgres.migratedDatabase())
      admin = resources.adopt(new pg.Pool({ connectionString: url }), (pool) => pool.end())
      await admin.query(`create table orders (id text primary key);
        create function refuse() returns trigger language plpgsql as $$ begin raise check_violation; end $$;
        create constraint trigger refuse after insert on orders initially deferred
          for each row when (new.id like 'refused%') execute function refuse()`)
      proxy = resources.use(
        await startTcpProxy({ port: Number(new URL(url).port), tap: () => () => onRequest?.() }),
      )
      library = resources.adopt(await open(proxy.through(url), { max: 1 }), async (opened) => {
        await opened.close()
      })
      const storage = library.storage(postgresStorage({ connection: url, logger }))
      const handlers = [
        defineHandler<string, never>({
          contract: completing,
          maxAttempts: 1,
          handle: async (id, { completeIn }) => handlerOf.get(id)?.(completeIn),
        }),
        defineWorkflow<string, never>({
          contract: waiting,
          handle: (_, { sleep }) => sleep('rest', 3_600_000),
        }),
      ]
      bus = resources.use(createBus({ storage, logger, sends: [quick, slow], handlers }))
      await bus.start()
    }, 300_000) // Other versions are installed first.

    afterAll(() => resources.disposeAsync())

    /** Runs the transaction, makes the call at its moment, and returns how the call has settled. */
    async function play({ end, moment }: Case, id: string, write: (transaction: never) => Promise<unknown>) {
      const isDue = Promise.withResolvers<undefined>()
      const called = Promise.withResolvers<'resolved' | { readonly code: unknown }>()
      const call = (transaction: never): void => {
        called.resolve(
          write(transaction).then(
            () => 'resolved' as const,
            (error: unknown) => ({ code: (error as { code?: unknown }).code }),
          ),
        )
      }
      const finishCall = () => {
        isDue.resolve(undefined)
        return called.promise
      }
      /** Lets the call queue what it can behind the statement that ends the work, before that statement is answered. */
      const callInFlight = async () => {
        onRequest = undefined
        proxy.holdAnswers()
        isDue.resolve(undefined)
        for (let turn = 0; turn < 3; turn += 1) await nextTurn()
        proxy.resume()
      }
      const work = async (transaction: never): Promise<void> => {
        await library.insert(transaction, id)
        if (moment === 'awaited') {
          call(transaction)
          await called.promise
        } else if (moment.startsWith('slow')) {
          validation = isDue.promise
          call(transaction)
          await nextTurn()
        }
        await library.insert(transaction, `${end.includes('deferred') ? 'refused' : 'second'} ${id}`)
        if (end.includes('ROLLBACK')) await library.insert(transaction, id).catch(() => undefined)
        if (moment === 'not awaited') call(transaction)
        else if (moment !== 'awaited' && !moment.startsWith('slow'))
          void isDue.promise.then(() => {
            call(transaction)
          })
        if (moment === 'while the end is in flight') onRequest = () => void callInFlight()
        if (end === 'rollback' || end.includes('rolled back')) throw undone
      }
      const aroundSavepoint = async (outer: never): Promise<void> => {
        await library.nested?.(outer, work).catch(() => undefined)
        if (!moment.includes('next')) await finishCall()
      }
      await library.transaction(end.includes('savepoint') ? aroundSavepoint : work).catch(() => undefined)
      if (!moment.includes('next')) await finishCall()
      await library.transaction(async (next) => {
        await library.insert(next, `next ${id}`)
        await finishCall()
        await bus.send(quick, `next ${id}`, { transaction: next })
      })
      return called.promise
    }

    async function countOf(query: string, value: string): Promise<number> {
      return (await admin.query(query, [value])).rows.length
    }
    const withBody = (table: string, id: string) =>
      countOf(`select from litebus.${table} where body = convert_to(to_json($1::text)::text, 'UTF8')`, id)

    /** Plays a case with its kind of call, and counts what that call has stored. */
    async function playWithKind(one: Case, id: string) {
      const contract = one.moment.startsWith('slow') ? slow : quick
      switch (one.kind) {
        case 'send': {
          const call = await play(one, id, (transaction) => bus.send(contract, id, { transaction }))
          return { call, stored: await withBody('inbox_message', id) }
        }
        case 'schedule': {
          const call = await play(one, id, (transaction) =>
            bus.schedule(contract, id, { key: id, afterMs: 3_600_000, transaction }),
          )
          return { call, stored: await withBody('timer', id) }
        }
        case 'signal': {
          const job = await bus.send(waiting, id)
          const call = await play(one, id, (transaction) =>
            sendSignal(bus, contract, id, { job: waiting, id: job.id, transaction }),
          )
          return {
            call,
            stored: await countOf(
              'select from litebus.inbox_step where id = $1 and signals is not null',
              job.id,
            ),
          }
        }
        case 'completeIn': {
          const played = Promise.withResolvers<{ call: Awaited<ReturnType<typeof play>>; stored: number }>()
          handlerOf.set(id, async (completeIn) => {
            const done = `select from litebus.inbox_done natural join (select seq, body from litebus.inbox_message) m
              where body = convert_to(to_json($1::text)::text, 'UTF8')`
            // Counted before the handler returns, since its own success would complete the message too.
            await play(one, id, completeIn)
              .then(async (call) => ({ call, stored: await countOf(done, id) }))
              .then(played.resolve, played.reject)
          })
          await bus.send(completing, id)
          return played.promise
        }
      }
    }

    it.each(cases)('follows $end with $kind, $moment', async (one) => {
      const id = `order ${String((count += 1))}`
      const { call, stored } = await playWithKind(one, id)
      const isCommitted = isCommittedAfter[one.end]
      expect(await countOf('select from orders where id = $1', id)).toBe(Number(isCommitted))
      // Nothing outlives a rollback, and nothing that was accepted is lost with a commit.
      expect({ call, stored }).toEqual({ call, stored: Number(isCommitted && call === 'resolved') })
      if (hasToBeStored(name, one)) expect(call).toBe('resolved')
      // If the commit fails, the call may get the server's error instead of ours.
      if (call !== 'resolved' && !one.end.startsWith('a commit')) expect(call.code).toBe('INVALID_OPERATION')
      expect([
        await countOf('select from orders where id = $1', `next ${id}`),
        await withBody('inbox_message', `next ${id}`),
      ]).toEqual([1, 1])
    })
  })
}
