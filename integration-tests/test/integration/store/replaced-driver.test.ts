import { expect, it } from '@jest/globals'
import { onSources } from '../../../support/processes/on-sources.ts'
import { postgres } from '../../../support/services/index.ts'
import { runCommand } from '../../../support/services/run-command.ts'

/** Runs a program in which LiteBus gets the module `source` for `pg`. That module can use `real`. */
function runWith(source: string, code: string): Promise<string> {
  const program = `
    import { registerHooks } from 'node:module'
    globalThis.real = (await import('pg')).default
    const url = 'data:text/javascript,' + encodeURIComponent(${JSON.stringify(source)})
    registerHooks({ resolve: (name, context, next) => name === 'pg' && !context.parentURL.includes('node_modules')
      ? { url, shortCircuit: true } : next(name, context) })
    const { postgresStorage } = await import('@litebus/storage-postgres')
    ${code}`
  return runCommand(process.execPath, [...onSources, '--input-type=module', '--eval', program], {
    cwd: import.meta.dirname,
  })
}

it('does not use pg while it is imported', async () => {
  const strict = "export default new Proxy({}, { get() { throw new Error('not mocked') } })"
  const code = `await import('@litebus/transport-postgres'); await import('@litebus/storage-citus'); console.log('imported')`
  expect(await runWith(strict, code)).toContain('imported')
})

/** Like the client of `pg-native`, it has no member `connection`, and does not report whether it is busy. */
const withoutSocket = `import { EventEmitter } from 'node:events'
  class Client extends EventEmitter {
    #inner
    _queryable = true
    constructor(config) { super(); this.#inner = new real.Client(config) }
    connect(callback) {
      const connected = this.#inner.connect().then(() => void this.emit('connect'))
      return callback ? void connected.then(() => callback(null, this), callback) : connected
    }
    query(...values) { return this.#inner.query(...values) }
    end(callback) { return this.#inner.end(callback) }
  }
  export default { Client, Pool: class extends real.Pool { constructor(config) { super({ Client, ...config }) } } }`

it.each([
  ['has only Pool', 'export default { Pool: real.Pool }'],
  ['has clients without a socket', withoutSocket],
])('stores a message if pg %s', async (_, source) => {
  await using database = await (await postgres()).migratedDatabase()
  const code = `const storage = postgresStorage({ connection: ${JSON.stringify(database.url)} })
    const message = { id: crypto.randomUUID(), contractName: 'a', contractVersion: 1, body: Buffer.from('1') }
    console.log((await storage.inbox.append([message]))[0].status)
    await storage.close()`
  expect(await runWith(source, code)).toContain('inserted')
})
