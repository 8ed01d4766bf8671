import { describe, expect, it } from '@jest/globals'
import { createConnectionWatch } from '../../src/confluent/connection-watch.ts'

interface Counted {
  readonly state?: string
  readonly rx?: number
  readonly disconnects?: number
  readonly rxidle?: number
}

function arrange(): { readonly told: string[]; readonly see: (broker: Counted) => void } {
  const told: string[] = []
  const watch = createConnectionWatch({
    onLost: () => told.push('lost'),
    onAnswer: () => told.push('answer'),
  })
  return {
    told,
    see(broker) {
      watch.see(
        JSON.stringify({ brokers: { one: { state: 'UP', rx: 5, disconnects: 0, rxidle: 100, ...broker } } }),
      )
    },
  }
}

describe('the connection watch over client statistics', () => {
  it('reports a lost connection, and the first response after it', () => {
    const { told, see } = arrange()
    see({})
    see({ rx: 6 })
    expect(told).toEqual([])
    see({ state: 'CONNECT', rx: 6, disconnects: 1 })
    expect(told).toEqual(['lost'])
    see({ state: 'CONNECT', rx: 6, disconnects: 1 })
    see({ rx: 6, disconnects: 1 })
    expect(told).toEqual(['lost'])
    see({ rx: 7, disconnects: 1 })
    see({ rx: 8, disconnects: 1 })
    expect(told).toEqual(['lost', 'answer'])
  })

  it('detects a disconnect and reconnect between two statistics reports', () => {
    const { told, see } = arrange()
    see({})
    see({ rx: 9, disconnects: 1 })
    see({ rx: 10, disconnects: 1 })
    expect(told).toEqual(['lost', 'answer'])
  })

  it('ignores disconnects of idle or newly seen connections', () => {
    const { told, see } = arrange()
    see({ disconnects: 4, rxidle: 31_000_000 })
    see({ disconnects: 5, rxidle: 100 })
    expect(told).toEqual([])
  })

  it('ignores unreadable statistics', () => {
    const { told, see } = arrange()
    const watch = createConnectionWatch({ onLost: () => told.push('lost'), onAnswer: () => undefined })
    for (const text of ['', '{', '{}', 'null', '{"brokers":{}}']) watch.see(text)
    see({})
    expect(told).toEqual([])
  })
})
