import { createBus } from '@litebus/bus'
import { defineContract, defineHandler } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { postgresTransport } from '@litebus/transport-postgres'

const connection = process.env['DATABASE_URL']
const contract = defineContract<unknown>({ name: 'charge', version: 1, receiver: 'billing' })
const { promise: done, resolve } = Promise.withResolvers<undefined>()
let left = Number(process.argv[2])
const handle = (): void => {
  left -= 1
  if (left === 0) resolve(undefined)
}
const bus = createBus({
  service: 'billing',
  storage: postgresStorage({ connection }),
  transport: postgresTransport({ connection }),
  handlers: [defineHandler({ contract, handle })],
})
await bus.start()
await done
await bus.stop()
process.send?.(process.resourceUsage().maxRSS, () => {
  process.disconnect?.()
})
