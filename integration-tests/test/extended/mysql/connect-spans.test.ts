import { AsyncLocalStorage } from 'node:async_hooks'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineHandler, defineJob, noTelemetry, silentLogger as logger } from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { mysql } from '../../../support/services/services.ts'

const server = await mysql()
const job = defineJob<null>({ name: 'job', version: 1 })

it.each([false, true])(
  'a bus with sendOnly %s opens its connections where tracing is suppressed',
  async (sendOnly) => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await server.createDatabase())
    const suppression = new AsyncLocalStorage<true>()
    const suppressed = new Set<boolean>()
    const onSocket = (): void => void suppressed.add(suppression.getStore() ?? false)
    subscribe('net.client.socket', onSocket)
    scope.defer(() => void unsubscribe('net.client.socket', onSocket))
    await using bus = createBus({
      storage: mysqlStorage({ connection: url, isolation: 'read committed' }),
      handlers: [defineHandler({ contract: job, handle: () => undefined })],
      telemetry: { ...noTelemetry, unrecorded: (work) => suppression.run(true, work) },
      sendOnly,
      logger,
    })
    await bus.start()
    await bus.send(job, null)
    expect([...suppressed]).toEqual([true])
  },
)
