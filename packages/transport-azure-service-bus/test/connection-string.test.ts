import { expect, test } from '@jest/globals'
import { azureServiceBusTransport } from '@litebus/transport-azure-service-bus'
import { resolveServiceBusOptions } from '../src/options.ts'

test.each(['hidden', 'Endpoint=sb://127.0.0.1;SharedAccessKey=hidden'])(
  'an invalid connection string is refused at once, and not quoted: %s',
  (connectionString) => {
    expect(() => azureServiceBusTransport({ connectionString })).toThrow(
      /^(?!.*hidden).*expected connectionString/su,
    )
  },
)

test('a connection string may stand in quotes', () => {
  const connectionString = 'Endpoint=sb://127.0.0.1;SharedAccessKeyName=a;SharedAccessKey=hidden'
  expect(resolveServiceBusOptions({ connectionString: ` "${connectionString}"` })).toMatchObject({
    connectionString,
  })
})
