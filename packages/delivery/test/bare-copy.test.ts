import { describe, expect, it } from '@jest/globals'
import { bareCopy } from '../src/handoff.ts'

const contractHeaders = { 'litebus-contract-name': 'order-placed', 'litebus-contract-version': '1' }

describe('the stripped copy of a message that brokers reject', () => {
  it('keeps the body and the hop and contract headers, and replaces an id that is too long', () => {
    const copy = {
      destination: 'dead',
      messageId: 'x'.repeat(300),
      deduplicationId: 'hop',
      body: new Uint8Array([1]),
      headers: { ...contractHeaders, '': 'empty', note: 'dropped', 'msg.failure-code': 'NO' },
    }
    expect(bareCopy(copy)).toEqual({
      ...copy,
      messageId: 'hop',
      headers: { ...contractHeaders, 'msg.failure-code': 'NO' },
    })
    expect(bareCopy({ ...copy, messageId: 'a' }).messageId).toBe('a')
  })
})
