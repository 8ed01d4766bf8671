import { cp, mkdtemp, rename, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type * as present from '../src/index.ts'

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url))

/** Loads the next version of the package: a copy of its source with the planted migration at the end of its list. */
export async function loadNextPackage(): Promise<typeof present> {
  const folder = await mkdtemp(join(tmpdir(), 'litebus-next-'))
  try {
    await cp(pathOf('../src'), join(folder, 'src'), { recursive: true })
    await symlink(pathOf('../node_modules'), join(folder, 'node_modules'))
    const list = join(folder, 'src/schema/migrations.ts')
    await rename(list, join(folder, 'src/schema/released.ts'))
    await writeFile(
      list,
      `import { additiveAfter } from ${JSON.stringify(pathOf('planted-migration.ts'))}
      import * as released from './released.ts'
      export const migrations = [...released.migrations, additiveAfter(released.expectedVersion)]
      export const expectedVersion = released.expectedVersion + 1`,
    )
    return (await import(join(folder, 'src/index.ts'))) as typeof present
  } finally {
    await rm(folder, { recursive: true })
  }
}
