/*
 * One cell of the table: a transaction writes an order, ends in some way, and sends the order's message at some moment.
 * The server decides whether the order exists. The message has to follow it, and the caller has to learn if it does not.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { fail, newName, type Shop } from './shop.ts'
import { ignore, type Work } from './tested-library.ts'

/** For each end, whether the order is kept. Around a savepoint, the outer transaction commits. */
export const ends = {
  commit: true,
  rollback: false,
  'caught error': true,
  'caught deadlock': false,
  'killed connection': false,
  'lost commit': false,
  'rollback to a savepoint': false,
  'release of a savepoint': true,
}
export type End = keyof typeof ends

interface Moment {
  /** When the send begins: in the work, while the server's answer to the end is on its way, or after that answer. */
  readonly begins:
    'first' | 'last' | 'during the end' | 'after the end' | 'during the next begin' | 'in the next'
  /** What holds up a send that the work does not await. */
  readonly delay?: 'statements' | 'validation' | 'first insert'
  /** Another transaction uses the same connection afterwards. One that `waits` is already in the queue of the pool. */
  readonly next?: 'waits' | 'commits' | 'rolls back'
}

export const moments: Readonly<Record<string, Moment>> = {
  awaited: { begins: 'first' },
  'not awaited': { begins: 'last' },
  'behind other statements': { begins: 'last', delay: 'statements' },
  'behind other statements, while the next caller waits': {
    begins: 'last',
    delay: 'statements',
    next: 'waits',
  },
  'half written': { begins: 'last', delay: 'first insert' },
  'slowly validated': { begins: 'last', delay: 'validation' },
  'slowly validated, before the next caller': { begins: 'last', delay: 'validation', next: 'commits' },
  'during the end': { begins: 'during the end' },
  'during the end, while the next caller waits': { begins: 'during the end', next: 'waits' },
  'after the end': { begins: 'after the end' },
  'while the next caller begins': { begins: 'during the next begin', next: 'commits' },
  'while the next caller is about to commit': { begins: 'in the next', next: 'commits' },
  'while the next caller is about to roll back': { begins: 'in the next', next: 'rolls back' },
}

/** Lets the callbacks run that are ready, and those that they start. */
async function turns(): Promise<void> {
  for (let turn = 0; turn < 3; turn++) await nextTurn()
}

/** Does what has to happen in the work before a transaction can end in that way. */
async function prepareEnd(shop: Shop, transaction: unknown, end: End): Promise<void> {
  const run = (sql: string): Promise<unknown> => shop.run(transaction, sql)
  if (end === 'caught error') await run('insert into stock (id) values (1)').catch(ignore)
  if (end === 'caught deadlock') await shop.deadlock(run).catch(() => run('do 1').catch(ignore))
  if (end === 'killed connection') await shop.kill(run)
  if (end === 'lost commit') shop.wire.cut(/^commit/i, 'before')
}

/** Plays one cell, and returns what went wrong. */
export async function play(shop: Shop, end: End, { begins, delay, next }: Moment): Promise<string[]> {
  const { wire } = shop
  const [name, nextName] = [newName(), newName()]
  const validated = Promise.withResolvers<void>()
  const worked = Promise.withResolvers<void>()
  const nextBegun = Promise.withResolvers<void>()
  let sendAsWork = (): Promise<unknown> => Promise.reject(new Error('the work has not begun'))
  let sending: Promise<boolean> | undefined
  let ending: Promise<void> | undefined
  /** Begins the send unless it has begun, and tells whether it resolves. */
  const send = (): Promise<boolean> => (sending ??= sendAsWork().then(Boolean, () => false))
  async function sendWhileHeld(): Promise<void> {
    void send()
    await turns()
    wire.release()
  }

  const work: Work = async (transaction) => {
    // A late send comes from a branch of the work, and so has its async context.
    sendAsWork = AsyncLocalStorage.bind(() =>
      shop.send(transaction, name, delay === 'validation' ? () => validated.promise : undefined),
    )
    await shop.insert(transaction, name)
    if (begins === 'first') await send()
    if (delay === 'validation') void send()
    await prepareEnd(shop, transaction, end)
    if (delay === 'statements') for (let n = 0; n < 3; n++) shop.run(transaction, 'do 1').catch(ignore)
    if (delay === 'first insert') {
      await Promise.race([wire.hold(/^insert/i), send()])
      void sendWhileHeld()
    }
    if (begins === 'last') void send()
    if (begins === 'during the end') ending = wire.hold()
    worked.resolve()
    if (end === 'rollback' || end === 'rollback to a savepoint') await fail()
  }
  const inSavepoint: Work = async (outer) => {
    await shop.nested(outer, work).catch(ignore)
    if (begins === 'after the end' || begins === 'during the end') await send()
  }
  const runNext = (): Promise<unknown> =>
    shop
      .transaction(async (transaction) => {
        nextBegun.resolve()
        await shop.insert(transaction, nextName)
        await send()
        await shop.send(transaction, nextName)
        if (next === 'rolls back') await fail()
      })
      .catch(ignore)

  const first = shop.transaction(end.includes('savepoint') ? inSavepoint : work).catch(ignore)
  await Promise.race([worked.promise, first])
  let second = next === 'waits' ? runNext() : undefined
  if (begins === 'during the end') await Promise.race([ending, first]).then(sendWhileHeld)
  // A commit waits for the validation, so the validation cannot wait for the commit. It gives the end a head start.
  if (delay === 'validation') await Promise.race([first, shop.query('do sleep(0.005)')])
  validated.resolve()
  await first
  const beginning = begins === 'during the next begin' ? wire.hold() : undefined
  if (next !== undefined) second ??= runNext()
  if (beginning !== undefined) await Promise.race([beginning, nextBegun.promise]).then(sendWhileHeld)
  await second
  const isResolved = await send()
  wire.release()

  const [own, other] = [await shop.stored(name), await shop.stored(nextName)]
  const expectedOfNext = Number(next !== undefined && next !== 'rolls back')
  const isInTime = begins === 'first' || (begins === 'last' && ends[end])
  const faults = {
    'the transaction ended in another way': own.orders !== Number(ends[end]),
    'stored without its order': own.messages > own.orders,
    'lost silently': isResolved && own.messages < own.orders,
    'rejected, but stored': !isResolved && own.messages > 0,
    'refused although it began in time': isInTime && !isResolved,
    'harmed the next caller': other.orders !== expectedOfNext || other.messages !== expectedOfNext,
  }
  return Object.entries(faults).flatMap(([fault, isSo]) => (isSo ? [fault] : []))
}
