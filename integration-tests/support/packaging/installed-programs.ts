/* A release runs these on the lowest published versions too, so they use only the API of 1.0.0. */

/** Imports and prints each entry point of the installed packages. */
export const entryPointsProgram: string = `
import { readdirSync, readFileSync } from 'node:fs'

for (const folder of readdirSync('node_modules/@litebus')) {
  const { name, exports } = JSON.parse(readFileSync('node_modules/@litebus/' + folder + '/package.json', 'utf8'))
  for (const [path, target] of Object.entries(exports)) {
    if (typeof target === 'string') continue
    await import(name + path.slice(1))
    console.log(name + path.slice(1))
  }
}
`

/** Prints `handled` from the handler of an event. */
export const busProgram: string = `
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'

const contract = defineContract({ name: 'order.placed', version: 1, stream: 'orders' })
const handlers = [defineHandler({ contract, handle: (text) => console.log(text) })]
const bus = createBus({ service: 'shop', storage: memoryStorage(), publishes: [contract], handlers })
await bus.start()
await bus.publish(contract, 'handled')
await bus.drain()
await bus.stop()
`
