import { expect, it, jest } from '@jest/globals'
import type { InboundMessage, Transport } from '@litebus/core'
import type { OutboundMessage, TransportConsumer } from '@litebus/core/adapter'
import { useVirtualTime } from '../../../integration-tests/support/time/virtual-time.ts'
import type { BrokerPlaceOptions } from '../src/index.ts'

useVirtualTime()

const fs = await import('node:fs')
const disk = {
  openSync: jest.fn(fs.openSync),
  writeSync: jest.fn(fs.writeSync),
  closeSync: jest.fn(fs.closeSync),
}
jest.unstable_mockModule('node:fs', () => ({ ...fs, ...disk }))
const { brokerPlace } = await import('../src/index.ts')
const { SpillFile } = await import('../src/spill-file.ts')
const { approval, bench, source } = await import('./arrange.ts')

const fast = { approval: approval(), watchMs: 0, ratePerSecond: 1e6 }

/** A place without a scanner that has room for three parked letters in memory. */
function spilling(
  options: Partial<BrokerPlaceOptions> = {},
  over: (real: Transport) => Partial<Transport> = () => ({}),
) {
  jest.clearAllMocks()
  const parts = bench()
  const batches: (readonly OutboundMessage[])[] = []
  const publish: Transport['publisher']['publish'] = (messages) => {
    batches.push(messages)
    return parts.transport.publisher.publish(messages)
  }
  const transport = { ...parts.transport, publisher: { publish }, ...over(parts.transport) }
  const place = brokerPlace({
    transport,
    source,
    principal: 'operator',
    quietMs: 20,
    maxHeldBytes: 150,
    ...options,
  })
  return { ...parts, batches, tool: parts.redrive({ places: [place] }) }
}

it('redrives more than fits in memory from a file, a window at a time, and writes none for a plan', async () => {
  const { park, tool, batches, ready } = spilling()
  const ids = await park(20)
  const plan = await tool.plan()
  expect(disk.openSync).not.toHaveBeenCalled()
  await tool.execute(plan, fast)
  expect(batches.flat().map(({ body, headers }) => [Buffer.from(body).toString(), headers['own']])).toEqual(
    ids.map((id) => [`{"id":"${id}"}`, 'header']),
  )
  expect(Math.max(...batches.map(({ length }) => length))).toBe(3)
  expect([ready(source), disk.writeSync.mock.calls.length, disk.closeSync.mock.calls.length]).toEqual([
    0, 17, 1,
  ])
})

it('writes a dead letter once if it is redelivered after a lost connection', async () => {
  const { park, tool, ready } = spilling({}, ({ consumer }) => {
    const subscribe: TransportConsumer['subscribe'] = (request, take) =>
      consumer.subscribe(request, (delivery) => {
        take({ ...delivery, accept: () => Promise.resolve('revoked') })
        request.onRevoked?.()
        take(delivery)
      })
    return { consumer: { subscribe } }
  })
  await park(5)
  await tool.execute(await tool.plan(), fast)
  expect([ready('orders'), ready(source), disk.writeSync.mock.calls.length]).toEqual([5, 0, 2])
})

it('moves nothing where the disk is full, and says what to do', async () => {
  const { park, tool, ready } = spilling()
  await park(10)
  disk.writeSync.mockImplementationOnce(() => {
    throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' })
  })
  await expect(tool.execute(await tool.plan(), fast)).rejects.toThrow(
    /\(ENOSPC\), so nothing was moved.*TMPDIR/,
  )
  expect([ready('orders'), ready(source), disk.closeSync.mock.calls.length]).toEqual([0, 10, 1])
})

it('moves nothing where the file would exceed its bound, and names a limit', async () => {
  const { park, tool, ready } = spilling({ maxSpilledBytes: 2000 })
  await park(30)
  await expect(tool.execute(await tool.plan(), fast)).rejects.toThrow(/at most 2150 bytes.* limit of \d$/)
  expect([ready('orders'), ready(source)]).toEqual([0, 30])
})

it('needs no room for the letters beyond its limit', async () => {
  const { park, tool, ready } = spilling({ maxSpilledBytes: 0 })
  await park(30)
  await tool.execute(await tool.plan({ limit: 3 }), fast)
  expect([ready('orders'), ready(source)]).toEqual([3, 27])
})

it('keeps types in an unlinked, encrypted file, and detects corruption', () => {
  jest.clearAllMocks()
  const message: InboundMessage = {
    destination: source,
    body: Buffer.from('a secret'),
    headers: {
      text: 'a secret',
      bytes: Buffer.from([0, 255]),
      large: 2n ** 60n,
      at: new Date(7),
      list: [1, null],
    },
  }
  const file = new SpillFile(1000)
  const spilled = file.write(message) ?? { position: 0, length: 0, ofClient: undefined }
  const descriptor = disk.openSync.mock.results[0]?.value as number
  expect(file.read(spilled)).toEqual(message)
  expect(Buffer.isBuffer(file.read(spilled).headers['bytes'])).toBe(true)
  const { nlink, mode, size } = fs.fstatSync(descriptor)
  expect([nlink, mode & 0o777, size]).toEqual([0, 0o600, spilled.length])
  expect(fs.readFileSync(descriptor).includes('secret')).toBe(false)
  fs.writeSync(descriptor, Buffer.alloc(16), 0, 16, 0)
  expect(() => file.read(spilled)).toThrow('it is still in its place')
  file.close()
})

it('returns a header that is an instance of a client class unchanged, from memory and from the file', async () => {
  const when = new (class Described {
    readonly value = 7
  })() as unknown as string
  const { park, tool, batches } = spilling({}, ({ consumer }) => {
    const subscribe: TransportConsumer['subscribe'] = (request, take) =>
      consumer.subscribe(request, ({ message, ...delivery }) => {
        take({ ...delivery, message: { ...message, headers: { ...message.headers, when } } })
      })
    return { consumer: { subscribe } }
  })
  await park(5)
  await tool.execute(await tool.plan(), fast)
  expect(batches.flat().filter(({ typedHeaders }) => typedHeaders?.['when'] === when)).toHaveLength(5)
})
