import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from '@jest/globals'
import { TransportUnavailableError, type Transport } from '@litebus/core'
import type { OutboundMessage, ServiceTopology } from '@litebus/core/adapter'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { postgresTransport } from '@litebus/transport-postgres'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { withDeliveries, withPublishes } from '../../../support/transports/altered-transport.ts'
import { litebus } from '../../../../packages/cli/test/run-litebus.ts'
import { verified, withModule } from '../../../../packages/cli/test/transport-module.ts'

type Alter = (transport: Transport) => Transport

async function verifyInMemory(alter: Alter, ...args: string[]) {
  using broker = memoryBroker()
  const transport = alter(memoryTransport({ broker, maxMessageBytes: 50_000 }))
  const result = verified(await withModule(transport, ['verify', '--json', ...args]))
  const remaining = result.resources.map(({ name }) => name).filter((name) => broker.internals.knows(name))
  return { ...result, remaining }
}

/** Confirms each message, but publishes what `replace` returns for it. */
const replacing =
  (replace: (message: OutboundMessage, body: string) => readonly OutboundMessage[]): Alter =>
  (transport) =>
    withPublishes(transport, (publish) => async (messages) => {
      await publish(messages.flatMap((message) => replace(message, Buffer.from(message.body).toString())))
      return messages.map(() => ({ status: 'confirmed' }))
    })

const withTopology =
  (alter: (topology: ServiceTopology) => object): Alter =>
  (transport) => ({
    ...transport,
    topologyOf(service) {
      const topology = transport.topologyOf?.(service)
      assert(topology)
      return { ...topology, ...alter(topology) }
    },
  })

describe('litebus verify', () => {
  it('fails if one message is lost, and shows what it waits for', async () => {
    const lose = replacing((message, body) => (body.includes('"event-order-b","number":7,') ? [] : [message]))
    const { code, ok, failed, remaining, err } = await verifyInMemory(lose, '--timeout', '10')
    expect([code, ok, remaining]).toEqual([3, false, []])
    expect(failed).toEqual({ order: expect.stringContaining('120 messages within 10 s, found 119') })
    expect(err).toContain('Still checking order: waiting for 120 messages')
  })

  it('fails if two messages change places', async () => {
    const held: OutboundMessage[] = []
    const swap = replacing((message, body) => {
      if (!body.includes('command-order-a')) return [message]
      held.unshift(message)
      return body.includes('"number":3,') ? [] : held.splice(0)
    })
    const { code, failed } = await verifyInMemory(swap)
    expect([code, failed]).toEqual([3, { order: expect.stringContaining('found 1 2 4 3 5') }])
  })

  it('fails if a body changes', async () => {
    const { failed } = await verifyInMemory(
      replacing((message, body) => [{ ...message, body: Buffer.from(body.replace('ü', '?')) }]),
    )
    expect(failed).toEqual({ events: expect.stringContaining('found one changed') })
  })

  it('fails if the broker takes less than the transport states', async () => {
    const { failed } = await verifyInMemory((transport) => ({
      ...transport,
      capabilitiesOf: (name) => ({ ...transport.capabilitiesOf(name), maxMessageBytes: 55_000 }),
    }))
    expect(failed).toEqual({ 'largest-body': expect.stringContaining('set maxMessageBytes') })
  })

  it('fails if a requeued message is dropped', async () => {
    const drop: Alter = (transport) =>
      withDeliveries(transport, (delivery) =>
        Object.assign(delivery, { returnToQueue: () => delivery.accept() }),
      )
    expect(Object.keys((await verifyInMemory(drop, '--timeout', '10')).failed)).toEqual(['redelivery'])
  })

  it('fails if an acked message returns after the restart', async () => {
    const sent: OutboundMessage[] = []
    const repeat = replacing((message, body) => {
      if (body.includes('"event-restart","number":1')) sent.push(message)
      return body.includes('"event-restart","number":2') ? [...sent, message] : [message]
    })
    expect((await verifyInMemory(repeat)).failed).toEqual({ restart: expect.stringContaining('1 1 2 3 4') })
  })

  it('passes a broker that delivers at least once', async () => {
    const twice = replacing((message, body) => (body.includes('-order-') ? [message, message] : [message]))
    expect(await verifyInMemory(twice)).toMatchObject({ code: 0, ok: true, remaining: [] })
  })

  it('fails if a service starts only on a transport that was probed before', async () => {
    const { failed, remaining } = await verifyInMemory((transport) => {
      let isProbed = false
      const afterProbe = (call: () => Promise<void>) => () =>
        isProbed ? call() : Promise.reject(new TransportUnavailableError('the login never ends'))
      return withTopology((topology) => ({
        apply: afterProbe(() => topology.apply()),
        verify: afterProbe(() => topology.verify()),
      }))({
        ...transport,
        probe(destination) {
          isProbed = true
          return transport.probe(destination)
        },
      })
    })
    expect([failed, remaining]).toEqual([{ connection: expect.stringContaining('the login never ends') }, []])
  })

  it('leaves it to the services to create their objects', async () => {
    let applied = 0
    const counting = withTopology((topology) => ({
      apply() {
        applied += 1
        return topology.apply()
      },
    }))
    // The receiver, the sender, and the receiver after its restart.
    expect([(await verifyInMemory(counting)).code, applied]).toEqual([0, 3])
  })

  it('lists what the transport cannot remove', async () => {
    const { code, left, remaining } = await verifyInMemory(withTopology(() => ({ remove: undefined })))
    expect([code, remaining.length]).toEqual([3, 5])
    expect(left.map(({ name }) => name).toSorted()).toEqual(remaining.toSorted())
  })

  it('keeps an object that all services share', async () => {
    const shared = { kind: 'exchange', name: 'shared', settings: {} }
    const { left } = await verifyInMemory(
      withTopology(({ resources }) => ({ resources: [shared, ...resources] })),
    )
    expect(left).toMatchObject([{ name: 'shared', reason: expect.stringContaining('not of this run') }])
  })

  it('creates nothing in a dry run', async () => {
    const { code, resources, remaining, checks } = await verifyInMemory(
      (same) => same,
      '--dry-run',
      '--prefix',
      'team',
    )
    expect([code, remaining, checks]).toEqual([0, [], []])
    expect(resources.map(({ name }) => name.slice(0, 5))).toEqual(Array(5).fill('team-'))
  })

  it.each([
    [[], 'expected one broker, found none'],
    [['--prefix', 'A.b'], 'expected --prefix'],
    [['--timeout', '0'], 'expected --timeout'],
    [['--transport', 'missing.js'], 'expected --transport to be a module'],
    [['--transport', 'missing.js', '--max-message-bytes', '9'], 'set it in the module'],
  ])('refuses %j', async (args, message) => {
    expect(await litebus(['verify', ...args])).toMatchObject({
      code: 2,
      err: expect.stringContaining(message),
    })
  })

  it.each([null, {}, memoryTransport])('refuses the export %p', async (value) => {
    expect(await withModule(value, ['verify'])).toMatchObject({
      code: 2,
      err: expect.stringContaining('to export a transport'),
    })
  })
})

await describeWithServices('litebus with the PostgreSQL transport', ['postgres'], ({ postgres }) => {
  it('verify leaves the shared schema to migrate, and its option overrides a module in the environment', async () => {
    await using database = await postgres.createDatabase()
    const env = { LITEBUS_TRANSPORT_MODULE: 'missing.js' }
    const { code, out } = await litebus(['verify', '--transport-database', database.url], { env })
    expect([code, out]).toEqual([3, expect.stringMatching(/failed +connection .*litebus transport migrate/u)])
    await using transport = postgresTransport({ connection: database.url })
    expect(await transport.schema.version()).toMatchObject({ installed: 0 })
  })

  it.each(['connection', 'topology', 'commands'])(
    'verify removes only its own objects after Ctrl-C follows the check %s',
    async (check) => {
      await using database = await postgres.createDatabase()
      await using transport = postgresTransport({ connection: database.url })
      await transport.queues.create('litebus-verify-other')
      const main = fileURLToPath(new URL('../../../../packages/cli/src/main.ts', import.meta.url))
      using child = spawn(process.execPath, ['--conditions=@litebus/source', main, 'verify', '--json'], {
        env: { LITEBUS_TRANSPORT_DATABASE_URL: database.url },
      })
      child.stderr.on('data', (chunk) => {
        if (String(chunk).includes(`passed   ${check}`)) child.kill('SIGINT')
      })
      const [out] = await Promise.all([text(child.stdout), once(child, 'close')])
      const { code, checks } = verified({ code: child.exitCode ?? -1, out, err: '' })
      expect([code, ...checks.slice(-2)]).toMatchObject([
        3,
        { detail: 'interrupted' },
        { name: 'cleanup', status: 'passed' },
      ])
      const pool = new pg.Pool({ connectionString: database.url })
      const { rows } = await pool
        .query('select contract_name as name from "litebus-transport".transport_subscription order by 1')
        .finally(() => pool.end())
      expect(rows).toEqual([{ name: 'litebus-verify-other' }, { name: 'litebus-verify-other.dead' }])
    },
  )

  it('lists the queues of a module', async () => {
    await using database = await postgres.createDatabase()
    await using transport = postgresTransport({ connection: database.url, schema: 'own' })
    await transport.queues.create('orders')
    expect(await withModule(transport, ['transport', 'queues'])).toMatchObject({
      code: 0,
      out: expect.stringContaining('orders'),
    })
  })
})
