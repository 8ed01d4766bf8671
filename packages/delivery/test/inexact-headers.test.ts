import { expect, it, jest } from '@jest/globals'
import { silentLogger, wireHeaders } from '@litebus/core'
import { readHeaders } from '@litebus/core/internal'
import { tellOmittedHeaders } from '../src/admission.ts'

const headers = { [wireHeaders.contractName]: 'a', [wireHeaders.contractVersion]: '1' }
const read = (inexactHeaders: string[], trustApplicationHeaders = true) =>
  readHeaders(
    { destination: 'orders', body: new Uint8Array(), headers, inexactHeaders },
    { trustApplicationHeaders, nowMs: 0 },
  )

it('the warning about omitted headers names those that are inexact', () => {
  const warn = jest.fn()
  const lines = {
    tell: (_: string, write: (count: number) => void) => {
      write(1)
    },
  }
  const logger = { ...silentLogger, warn }
  tellOmittedHeaders({ source: 'orders', logger, lines: lines as never })(read(['at', 'id']))
  expect(warn).toHaveBeenCalledWith(
    expect.stringContaining('headers were omitted'),
    expect.objectContaining({ headers: 2, inexact: 'at, id' }),
  )
})

it('an inexact tenant is refused, unless tenants are dropped', () => {
  expect(() => read([wireHeaders.tenantId])).toThrow('found a number that may be rounded')
  expect(read([wireHeaders.tenantId], false).tenantId).toBeUndefined()
})
