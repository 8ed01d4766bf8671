import { describe, expect, it } from '@jest/globals'
import { readHeaders } from '../src/transport-kit/wire/read-headers.ts'
import { readTrace } from '../src/transport-kit/wire/trace-header.ts'
import { visibilityOf } from '../src/transport-kit/wire/visibility-header.ts'

const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01'
const now = Date.UTC(2026, 0, 1)

describe('optional headers that no store could keep', () => {
  it.each(['0001-01-01T00:00:00Z', '1969-12-31T23:59:59Z'])(
    'a message scheduled for %s is due immediately',
    (at) => {
      expect(visibilityOf({ 'litebus-visible-after': at }, now)).toBe('unreadable')
    },
  )

  it.each([
    '2026-01-02T03:04:05',
    '2026-01-02T03:04:05.000000',
    '2026-01-02 03:04:05+00',
    '2026-01-02T05:34:05+0230',
  ])('%s is parsed as a timestamp, in UTC if it has no zone', (at) => {
    const visibility = visibilityOf({ 'litebus-visible-after': at }, Date.UTC(2026, 0, 1))
    expect(visibility).toEqual({ at: new Date('2026-01-02T03:04:05Z') })
  })

  it.each(['litebus-visible-after', 'Litebus-Visible-After'])(
    '%s with an invalid timestamp counts as omitted',
    (name) => {
      const headers = { 'litebus-contract-name': 'a', 'litebus-contract-version': '1', [name]: 'tomorrow' }
      const message = { destination: 'orders', body: new Uint8Array(), headers }
      expect(readHeaders(message, { trustApplicationHeaders: false, nowMs: now }).omittedHeaders).toBe(1)
    },
  )

  it.each(['a\0b', '\ud800'])('a trace context is kept without a tracestate or baggage of %j', (value) => {
    expect(readTrace({ traceparent, tracestate: value, baggage: value })).toEqual({ traceparent })
    const own = JSON.stringify({ traceparent, tracestate: value })
    expect(readTrace({ 'litebus-trace-context': own })).toEqual({ traceparent })
  })
})
