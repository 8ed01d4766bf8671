import { describe, expect, it } from '@jest/globals'
import { bareCopy } from '../src/handoff.ts'

const contractHeaders = { 'litebus-contract-name': 'order-placed', 'litebus-contract-version': '1' }

describe('the stripped copy of a message that brokers reject', () => {
  it('has the body, the hop and the contract, under an id that fits', () => {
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
