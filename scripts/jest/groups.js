/*
 * Jest loads itself and the packages anew for every test file, which takes longer than most files take to run.
 * The unit tier therefore runs the files of a package as one group that loads each module once.
 */
import { createHash } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { basename, join, relative } from 'node:path'
import vm from 'node:vm'

/** A mocked module or a focused test would affect the other files of a group. */
const affectsOthers = /\bjest\.(?:unstable_mockModule|mock|doMock)\(|\.only\b/u
/** Jest refuses a file without tests, but would not notice one in a group. */
const declaresTests = /\b(?:it|test)[.(]/u

/** Whether a file needs a sandbox of its own. A group cannot `require` one with top-level await. */
function runsAlone(path) {
  const source = readFileSync(path, 'utf8')
  try {
    return (
      affectsOthers.test(source) ||
      !declaresTests.test(source) ||
      new vm.SourceTextModule(stripTypeScriptTypes(source)).hasTopLevelAwait()
    )
  } catch {
    // Jest reports the syntax error, and the other files still run.
    return true
  }
}

/** The folder that holds the `test` folder, or the file itself if it belongs to no group. */
function groupName({ path, context }) {
  const [folder] = /^.+?(?=\/test\/)/u.exec(relative(context.config.rootDir, path)) ?? []
  return folder === undefined || runsAlone(path) ? path : folder
}

/** Each file gets a `describe`, which confines its hooks and names the file in a failure. */
function writeGroup(name, tests) {
  const [{ context }] = tests
  const { rootDir } = context.config
  const text = tests
    .map(({ path }) => path)
    .toSorted()
    .map(
      (path) =>
        `describe(${JSON.stringify(relative(rootDir, path))}, () => { require(${JSON.stringify(path)}) })\n`,
    )
    .join('')
  // Named by content, since two runs at the same time may have selected different files.
  const hash = createHash('sha256').update(text).digest('hex').slice(0, 8)
  const folder = join(rootDir, 'node_modules/.cache/unit')
  const path = join(folder, `${basename(name)}.${hash}.cjs`)
  mkdirSync(folder, { recursive: true })
  writeFileSync(path, text)
  return { context, path, folder: join(rootDir, name), members: tests }
}

/** Replaces the test files of each package by one that runs them all. The largest group comes first. */
export function groupByPackage(tests) {
  return [...Map.groupBy(tests, groupName)]
    .toSorted(([, one], [, other]) => other.length - one.length)
    .map(([name, members]) => (members.length === 1 ? members[0] : writeGroup(name, members)))
}
