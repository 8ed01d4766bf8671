import { createHash } from 'node:crypto'
import { released as migrations } from '../src/schema/schema-manager.ts'
import { defaultPrefix, namesOf } from '../src/sql/names.ts'

/**
 * The checksum of the steps of each released version. Existing installations never see a change to a step, and an
 * interrupted migration continues by the number of its step. Add a line for each newly released version; never edit a line.
 */
export const releasedChecksums: Readonly<Record<string, string>> = {
  1: 'b79bf4b9bf75609b7b2dd9bc15ca052fdfd7759d242f999e5f961691ac50aad9',
  2: 'ffddb3105a67403c2f28830cbd8bee257d4d753dbc274ed2f80d5efb6aeda52f',
  3: '127cef4c06f9be41d88a276f0b28e664c288e723341e24139c6dbea7c9281307',
}

/** The checksum of the steps that each version has now. */
export const currentChecksums: Readonly<Record<string, string>> = Object.fromEntries(
  migrations.map((stepsOf, index) => [
    index + 1,
    createHash('sha256')
      .update(JSON.stringify(stepsOf(namesOf('shop', defaultPrefix))))
      .digest('hex'),
  ]),
)
