import { readFileSync } from 'node:fs'

/**
 * The checksum of the schema that each released version results in. Existing installations never see a change to one, so
 * changes belong in the next version. Add a line for each newly released version; never edit a line.
 */
export const releasedChecksums: Readonly<Record<string, string>> = {
  1: 'de6d492a00ac3ab078ba58b1d8f86b530dfd732274945bbac927e1aa5a5eee3b',
  2: 'b271ebcbad8e8502ae752b78241986b8104811d2b83ba2b630ba246a8899fced',
  3: 'e4e15547800d256ecbe0c7b0bbc6b2c3bbf53fffb4b18b51d50bbd23319aca6b',
  4: 'eb158507e1b338f22942c715cad22b3e6694de38b4adf5895b59a632c5e94a0e',
  5: '2ebbd75062664e02383f89a2c7c3074e0f40e4c945f90ce7ea5dc248cbe05953',
  6: 'e2a803490ca5646865a6a3a58fe0654b5af18a99e44c8db90ee8214a9b3da391',
  7: 'a682450d2f70d094a95c0f54a449782e905ca101f16a259cdd019651cc27dcc4',
  8: 'd612835f19874f4da9a2f8c9288aeec986ce23189601a9846d88352dcabbae09',
  9: '5eb19330cc410076728bfa11601bd4b246a04a62d79a0cb4345f4bf7eb231d77',
  10: '7da7337e69125f64d05e419ca83baef7c0bc9df201e57135be36d16eb98926a0',
}

const [, version = '', checksum = ''] =
  /^-- Version (\d+), checksum (\w+)/mu.exec(
    readFileSync(new URL('../schema.sql', import.meta.url), 'utf8'),
  ) ?? []

/** The same with the current version, from `schema.sql`. The test of that file compares it with an installation. */
export const currentChecksums: Readonly<Record<string, string>> = {
  ...releasedChecksums,
  [version]: checksum,
}
