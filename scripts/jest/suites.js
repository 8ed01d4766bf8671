/* The suite that `LITEBUS_SUITE` names: its test files, and the values with which they run. docs/contributing/ci.md describes them. */
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join, matchesGlob } from 'node:path'
import { chooseBy } from './repetitions.js'
import * as lists from './test-files.js'

const root = join(import.meta.dirname, '../..')
const read = (file) => readFileSync(join(root, file), 'utf8')
const isIn = (patterns, file) => patterns.some((pattern) => matchesGlob(file, pattern))
const tierOf = (file) => lists.serviceTiers.find((tier) => file.includes(`/test/${tier}/`)) ?? 'unit'

/** The files in which the working tree differs from the commit where it left the branch `main`. */
function changedFiles() {
  const git = (...args) => spawnSync('git', args, { cwd: root, encoding: 'utf8' }).stdout?.split('\0') ?? []
  return [
    ...git('diff', '-z', '--name-only', '--merge-base', 'refs/heads/main'),
    ...git('ls-files', '-z', '--others', '--exclude-standard'),
  ]
}

const isQuick = (file) =>
  isIn(lists.guarantees, file) || (tierOf(file) === 'unit' && !isIn(lists.slowUnit, file))

function gate() {
  const changed = changedFiles()
  const isSampled = (file) => tierOf(file) === 'integration' && chooseBy(file, [true, false, false, false])
  return {
    hasTools: true,
    // `.ci/run` has run the quick files before.
    includes: (file) =>
      changed.includes(file) ||
      (!isQuick(file) && (tierOf(file) === 'unit' || isIn(lists.gate, file) || isSampled(file))),
    hasAllValues: (file) => changed.includes(file),
  }
}

const suites = {
  quick: () => ({ includes: isQuick }),
  gate,
  release: () => ({
    hasTools: true,
    seed: JSON.parse(read('package.json')).version,
    includes: (file) =>
      ['unit', 'integration'].includes(tierOf(file)) ||
      isIn([...lists.gate, ...lists.withAllValues, ...lists.release], file),
    hasAllValues: (file) => isIn(lists.withAllValues, file),
  }),
  full: () => ({ hasTools: true, hasAllValues: () => true }),
}

function selected() {
  const name = process.env.LITEBUS_LONG === '1' ? 'full' : process.env.LITEBUS_SUITE
  if (!name) return {}
  if (Object.hasOwn(suites, name)) return suites[name]()
  throw new Error(`expected LITEBUS_SUITE to be one of ${Object.keys(suites).join(', ')}, found ${name}`)
}

/** Without a name: every file, with the values that need nothing but npm. */
export const suite = {
  hasTools: false,
  seed: '',
  includes: () => true,
  hasAllValues: () => false,
  ...selected(),
}

const usesOneStorage = (file) =>
  ['integration', 'extended'].includes(tierOf(file)) &&
  /import \{[^}]*\b(?:storage|database)Kind\b/u.test(read(file))

/** The values besides the first that `pick` may return in a file. With all values, Jest repeats the file for each of them. */
export function otherValuesOf(file) {
  if (!suite.hasTools) return []
  return [
    ...(usesOneStorage(file) ? ['MySQL', 'MariaDB'] : []),
    ...(isIn(lists.onPostgresVersions, file) ? ['PostgreSQL 15', 'PostgreSQL 19'] : []),
  ]
}
