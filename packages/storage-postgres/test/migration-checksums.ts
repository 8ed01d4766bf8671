import { createHash } from 'node:crypto'
import { migrations } from '../src/schema/migrations.ts'
import { namesOf } from '../src/schema/names.ts'

/**
 * Checksums of the statements of every released migration. Existing installations never see an edit to one, so changes
 * belong in the next migration. Add a line for each newly released migration; never edit a line.
 */
export const releasedChecksums: Readonly<Record<string, string>> = {
  1: '149cff95b2d32a756e4a570f0c1de192ff03eaa5cd075c26bbc08e88f01f28ce',
  2: 'e678e9d3177d115e055029a28d29da36746a58e11928f2c7b56b501d5922f7f1',
  3: 'dfdde2713254dda80b381228fd3eaf2f6d43147e010ad114f71fab0b9e77a589',
  4: 'ba011cb2ebda1b0fb9c0348c2776be3ce20991d174d579a72f7ea6fe71efcec2',
  5: 'd3a2956e17287aa6d741f184d30bb3cb4797dbcd9e377a9f0b86e3bb24046f01',
}

/** Checksums of all migrations as they are now. */
export const currentChecksums: Readonly<Record<string, string>> = Object.fromEntries(
  migrations.map(({ version, statements }) => [
    version,
    createHash('sha256')
      .update(statements(namesOf('litebus', '')).join('\n'))
      .digest('hex'),
  ]),
)
