import { hash } from 'node:crypto'
import { lstatSync, readFileSync, readlinkSync } from 'node:fs'
import { join } from 'node:path'
import { workingFiles } from '../release/git.ts'
import { coversContent, coversName } from './coverage.ts'
import type { Stage } from './stage.ts'

/** A digest of each file that git does not ignore. Whether it is committed makes no difference. */
export type Tree = ReadonlyMap<string, string>

export function readTree(root: string): Tree {
  return new Map(
    workingFiles(root)
      .toSorted()
      .map((file) => [file, digestOf(join(root, file))]),
  )
}

function digestOf(path: string): string {
  const stats = lstatSync(path)
  const content = stats.isSymbolicLink() ? readlinkSync(path) : stats.isFile() ? readFileSync(path) : ''
  return `${String(stats.mode)} ${hash('sha256', content)}`
}

/** The files that were added, edited or deleted. */
export function differences(before: Tree, after: Tree): readonly string[] {
  return [...new Set([...before.keys(), ...after.keys()])].filter(
    (file) => before.get(file) !== after.get(file),
  )
}

/** A digest of the command of a stage, the files that it covers, and the variables that configure the tests. */
export function fingerprintOf(stage: Stage, tree: Tree): string {
  const files = [...tree].flatMap(([file, digest]) => {
    if (coversContent(stage, file)) return `${file} ${digest}`
    return coversName(stage, file) ? file : []
  })
  const variables = Object.entries(process.env).filter(([name]) => name.startsWith('LITEBUS_'))
  return hash('sha256', JSON.stringify([stage, process.version, variables.toSorted(), files]))
}
