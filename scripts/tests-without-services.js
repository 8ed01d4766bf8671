/* Finds the tests that need no service, by what they import, so that nobody has to keep a list. */
import { existsSync, globSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'

/** Starts a server or asks for one, or installs packages from a registry. */
const usesService = /^integration-tests\/(?:packaging\/|services\/(?:keeper-client|owned-server|.*\bstart-))/u
/** Reads the list of all transports, and opens none of them. */
const onlyImportsServices = 'integration-tests/test/transports.test.ts'
const imports = /(?:from|import)\s+'(\.[^']+)'/gu
const known = new Map()

/** Whether a file, or anything that it imports, needs a service. */
function needsServices(file) {
  const found = known.get(file)
  if (found !== undefined) return found
  // A file that imports itself over others adds nothing of its own.
  known.set(file, false)
  const isOne = usesService.test(file)
  // Tests of programs have imports in texts too, which lead nowhere.
  const source = isOne || !existsSync(file) ? '' : readFileSync(file, 'utf8')
  const needed =
    isOne || [...source.matchAll(imports)].some(([, path]) => needsServices(join(dirname(file), path)))
  known.set(file, needed)
  return needed
}

/** Paths of those tests, from the folder that holds `packages`. */
export function testsWithoutServices(root) {
  const here = process.cwd()
  process.chdir(root)
  try {
    const files = globSync(['packages/*/test/**/*.test.ts', 'integration-tests/test/**/*.test.ts'])
    return files
      .map((file) => relative('.', file))
      .filter((file) => file === onlyImportsServices || !needsServices(file))
  } finally {
    process.chdir(here)
  }
}
