import { expect, test } from '@jest/globals'
import { azureServiceBusTransport } from '@litebus/transport-azure-service-bus'

test.each(['hidden', 'Endpoint=sb://127.0.0.1;SharedAccessKey=hidden'])(
  'an invalid connection string is refused at once, and not quoted: %s',
  (connectionString) => {
    expect(() => azureServiceBusTransport({ connectionString })).toThrow(
      /^(?!.*hidden).*expected connectionString/su,
    )
  },
)
