import { describe, expect, it } from '@jest/globals'
import { versionFault } from '../src/schema/server.ts'

describe('the version of the server', () => {
  it.each([
    '8.0.33',
    '8.0.31-google',
    '8.0.21-azure',
    '8.4.2-2',
    '9.6.0',
    '10.11.6-MariaDB-0+deb12u1-log',
    '5.5.5-10.11.2-MariaDB',
    '11.4.2-MariaDB-ubu2404',
  ])('may be %s', (version) => {
    expect(versionFault(version)).toBeUndefined()
  })

  it.each([
    ['5.7.44-log', 'found version 5.7.44-log'],
    ['10.6.18-MariaDB', 'found version 10.6.18-MariaDB'],
    ['5.5.5-10.5.9-MariaDB', 'found version 5.5.5-10.5.9-MariaDB'],
    ['8.0.11-TiDB-v7.5.0', 'found TiDB'],
  ])('may not be %s', (version, cause) => {
    expect(versionFault(version)?.problem).toContain(cause)
  })
})
