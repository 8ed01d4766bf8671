import { globSync } from 'node:fs'
import { join } from 'node:path'

/** The test files below the folders that match these patterns, from the root of the repository. */
export function findFiles(folders: readonly string[], except: readonly string[]): readonly string[] {
  const patterns = folders.map((folder) => `${folder}/**/*.test.ts`)
  return globSync(patterns, { cwd: join(import.meta.dirname, '../..') })
    .filter((file) => !except.includes(file))
    .toSorted()
}
