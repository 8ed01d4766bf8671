import { describe, expect, it } from '@jest/globals'
import { lookbacks, readSnapshot, ScanPositions } from '../src/lease/positions.ts'

/** A scan that leases 100 rows in the transaction `xid`, before which all but `open` have ended. */
const report = (value: number, xid: number, ...open: number[]) => ({
  value,
  leased: 100,
  xid,
  snapshot: { xmax: xid, open },
})

/** Scan `n` reaches `100 * n` in the transaction `1000 + n`. */
function afterScans(count: number, openAt: (scan: number) => number[]): ScanPositions {
  const positions = new ScanPositions()
  for (let scan = 1; scan <= count; scan += 1)
    positions.end(positions.begin(), report(scan * 100, 1000 + scan, ...openAt(scan)))
  return positions
}

describe('the positions of a scan', () => {
  it('advance to where an earlier scan ended, after a scan that began once all writers of that time had ended', () => {
    const positions = new ScanPositions()
    positions.end(positions.begin(), report(100, 10))
    expect(positions.begin().start).toBe(0)
    // The next scan has transaction 12: any transaction that could write below 100 has a smaller id.
    positions.end(positions.begin(), report(200, 12))
    expect(positions.begin().start).toBe(0)
    positions.end(positions.begin(), report(300, 14))
    expect(positions.begin().start).toBe(100)
  })

  it('pass running transactions, and keep for each the point above which it writes', () => {
    const positions = afterScans(10, (scan) => (scan > 6 ? [5, 1005] : [5]))
    expect(positions.begin()).toMatchObject({
      start: 800,
      writers: new Map([
        [5, 0],
        [1005, 400],
      ]),
    })
  })

  it('follow the rows of a transaction that has ended, and then forget it', () => {
    const positions = afterScans(10, () => [5])
    positions.end(positions.begin(), report(50, 1011))
    expect(positions.begin()).toMatchObject({ start: 800, writers: new Map([[5, 50]]) })
    positions.end(positions.begin(), report(1100, 1012))
    expect(positions.begin().writers.size).toBe(0)
  })

  it('remember a transaction again if a scan that did not see its rows returns later', () => {
    const positions = afterScans(10, () => [5])
    const slow = positions.begin()
    positions.end(positions.begin(), report(850, 1012))
    positions.end(slow, report(1100, 1011, 5))
    expect(positions.begin().writers).toEqual(new Map([[5, 800]]))
  })

  it('keep one point for all transactions that have ended beyond the lookback', () => {
    const positions = afterScans(600, (scan) => (scan < 500 ? [5, 6, 7] : []))
    expect(positions.begin().writers.size).toBe(0)
    expect([...positions.begin(lookbacks.unlimited).writers.values()]).toEqual([0])
    positions.end(positions.begin(lookbacks.unlimited), report(60_100, 1601))
    expect(positions.begin(lookbacks.unlimited).writers.size).toBe(0)
  })

  it('are not advanced by a scan that began before another one reached that point', () => {
    const positions = new ScanPositions()
    const slow = positions.begin()
    positions.end(positions.begin(), report(500, 20))
    positions.end(slow, report(10, 15))
    positions.end(positions.begin(), { ...report(500, 19), xid: undefined })
    expect(positions.begin()).toMatchObject({ start: 0, candidate: 500 })
  })
})

it.each([
  ['10:20:10,14', { xmax: 20, open: [10, 14] }],
  ['20:20:', { xmax: 20, open: [] }],
])('reads the snapshot %s', (text, snapshot) => {
  expect(readSnapshot(text)).toEqual(snapshot)
})
