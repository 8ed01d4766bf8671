import { describe, expect, it } from '@jest/globals'
import { SafeMark, ScanPositions } from '../src/lease/positions.ts'

describe('the positions of a scan', () => {
  it('advance to where an earlier scan ended, after a scan that began once all writers of that time had ended', () => {
    const positions = new ScanPositions()
    positions.end(positions.begin(), { value: 100, leased: 100, xid: 10, xmin: 10 })
    expect(positions.start).toBe(0)
    // The next scan has transaction 12: any transaction that could write below 100 has a smaller id.
    positions.end(positions.begin(), { value: 200, leased: 100, xid: 12, xmin: 12 })
    expect(positions.start).toBe(0)
    positions.end(positions.begin(), { value: 300, leased: 100, xid: 14, xmin: 14 })
    expect(positions.start).toBe(100)
  })

  it('stay below what a running transaction may still write, and rescan once it has ended', () => {
    const positions = new ScanPositions()
    for (let scan = 1; scan <= 10; scan += 1) {
      positions.end(positions.begin(), { value: scan * 100, leased: 100, xid: 10 + scan, xmin: 5 })
    }
    expect(positions.start).toBe(0)
    positions.end(positions.begin(), { value: 1100, leased: 100, xid: 30, xmin: 30 })
    expect(positions.start).toBe(900)
  })

  it('walk a bounded number of rows while one transaction stays open, and everything once when it has ended', () => {
    const positions = new ScanPositions()
    for (let scan = 1; scan <= 600; scan += 1) {
      positions.end(positions.begin(), { value: scan * 100, leased: 100, xid: 10 + scan, xmin: 5 })
    }
    expect(positions.start).toBeGreaterThan(35_000)
    expect(positions.start).toBeLessThan(45_000)
    positions.end(positions.begin(), { value: 60_100, leased: 100, xid: 700, xmin: 700 })
    expect(positions.start).toBe(0)
    positions.end(positions.begin(), { value: 60_200, leased: 100, xid: 701, xmin: 701 })
    expect(positions.start).toBeGreaterThan(59_000)
  })

  it('are not advanced by a scan that began before another one reached that point', () => {
    const positions = new ScanPositions()
    const slow = positions.begin()
    positions.end(positions.begin(), { value: 500, leased: 500, xid: 20, xmin: 20 })
    positions.end(slow, { value: 10, leased: 0, xid: 15, xmin: 15 })
    positions.end(positions.begin(), { value: 500, leased: 0, xid: undefined, xmin: 19 })
    expect(positions.start).toBe(0)
    expect(positions.begin().candidate).toBe(500)
  })
})

describe('the lower bound on live rows', () => {
  it('takes the lower of two scans, the second of which saw the rows of late commits', () => {
    const mark = new SafeMark(0)
    mark.advance({ value: 100, xid: 10 }, 5)
    expect(mark.value).toBe(0)
    mark.advance({ value: 200, xid: 12 }, 9)
    expect(mark.value).toBe(0)
    mark.advance({ value: 40, xid: 14 }, 12)
    expect(mark.value).toBe(40)
  })
})
