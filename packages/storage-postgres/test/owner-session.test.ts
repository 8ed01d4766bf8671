import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { silentLogger, StoreUnavailableError } from '@litebus/core'
import { namesOf } from '../src/sql/names.ts'
import { OwnerSession } from '../src/signal/owner-session.ts'

const timeoutMs = 10_000
const never = (): Promise<never> => Promise.withResolvers<never>().promise
const refused = (): Promise<never> => Promise.reject(new StoreUnavailableError('refused'))
const written = (): Promise<never[]> => Promise.resolve([])
const responseOf = (backend: string) => () => Promise.resolve({ rows: [{ backend }] })

/** A registered owner whose pool never responds. */
async function fixture() {
  const clock = manualClock()
  const world = { blockedMs: 0, pool: never as () => Promise<never[]> }
  const session = new OwnerSession({
    database: { run: () => world.pool() },
    names: namesOf('litebus', ''),
    clock: { ...clock, monotonic: () => clock.monotonic() + world.blockedMs },
    logger: silentLogger,
    timeoutMs,
  })
  const connect = async (respond: (text: string) => Promise<unknown> = responseOf('1')) => {
    const ending = new AbortController()
    const drop = (): void => {
      ending.abort()
    }
    const connection = { respond, drop, ended: ending.signal }
    await session.begin({ ...connection, query: (text) => connection.respond(text) })
    await clock.advance(0)
    return connection
  }
  const guard = await session.guard()
  session.leases('worker')
  return { clock, world, session, guard, connect, connection: await connect() }
}

describe('the leases of an owner', () => {
  it.each([
    ['is reset', refused],
    ['goes silent', never],
    ['is served by another backend', responseOf('2')],
  ])('are revoked before the timeout if its connection %s', async (_, respond) => {
    const { clock, guard, connection } = await fixture()
    connection.respond = respond
    await clock.advance(0.7 * timeoutMs)
    expect([connection.ended.aborted, guard.isValid()]).toEqual([true, true])
    await clock.advance(0.2 * timeoutMs)
    expect([guard.revoked.aborted, guard.isValid()]).toEqual([true, false])
  })

  it('outlast a short outage without the pool', async () => {
    const { clock, guard, connection, connect } = await fixture()
    connection.drop()
    await clock.advance(0.7 * timeoutMs)
    await connect()
    await clock.advance(3 * timeoutMs)
    expect(guard.isValid()).toBe(true)
  })

  it('stay valid through the pool while there is no listening connection', async () => {
    const { clock, world, guard, connection } = await fixture()
    world.pool = written
    connection.drop()
    await clock.advance(3 * timeoutMs)
    expect(guard.isValid()).toBe(true)
  })

  it('stay valid if the listening role may not write to the owner table', async () => {
    const { clock, world, guard, connection, connect } = await fixture()
    const denied = Object.assign(new Error('permission denied'), { code: '42501', severity: 'ERROR' })
    world.pool = written
    connection.drop()
    const next = await connect((text) =>
      text.includes('insert') ? Promise.reject(denied) : responseOf('1')(),
    )
    await clock.advance(3 * timeoutMs)
    expect([next.ended.aborted, guard.isValid()]).toEqual([false, true])
  })

  it('are trusted from the time a sign of life was sent, not from its response', async () => {
    const { clock, world, guard, connection } = await fixture()
    const response = Promise.withResolvers<never[]>()
    world.pool = () => response.promise
    connection.drop()
    await clock.advance(0.6 * timeoutMs)
    world.pool = never
    response.resolve([])
    await clock.advance(0.4 * timeoutMs)
    expect(guard.revoked.aborted).toBe(true)
  })

  it('are valid again after a blocked event loop once the same connection has responded', async () => {
    const { clock, world, guard } = await fixture()
    world.blockedMs = 3 * timeoutMs
    expect(guard.isValid()).toBe(false)
    await clock.advance(0.1 * timeoutMs)
    expect(guard.isValid()).toBe(true)
  })

  it('are revoked after a blocked event loop if only a new connection responds', async () => {
    const { world, session, guard, connection, connect } = await fixture()
    connection.drop()
    world.blockedMs = 3 * timeoutMs
    await connect()
    expect([guard.revoked.aborted, (await session.guard()).isValid()]).toEqual([true, true])
  })

  it('are not taken after an outage until a sign of life has arrived', async () => {
    const { clock, world, session, guard, connection } = await fixture()
    world.pool = refused
    connection.drop()
    await clock.advance(timeoutMs)
    await expect(session.guard()).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
    world.pool = written
    expect([(await session.guard()).isValid(), guard.isValid()]).toEqual([true, false])
  })
})
